using System.Net;
using Amazon.Runtime;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.S3;
using Walrus.Ledger.Releases;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.S3.Access;

[Needs(Tool.Postgres)]
public sealed class ClusterSessionTests(PostgresServer postgres)
{
    private const int First = HostedCluster.Nodes, Second = First + 1;

    [Fact]
    public async Task Sessions_begin_once_no_process_is_older_and_work_at_every_gateway_until_their_parent_is_deleted()
    {
        OlderPeers peers = new();
        await using HostedCluster cluster = new(await postgres.CreateDatabaseAsync($"sessions_{Guid.NewGuid():N}"), gateways: 2);
        cluster.ReplaceInGateways = services => services.AddSingleton(peers.CreateGate);
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(5));
        await Task.WhenAll(Enumerable.Range(0, Second + 1).Select(host => cluster.StartOrWaitAsync(host, limit.Token)));
        S3Probe first = new(cluster.DataOf(First)), second = new(cluster.DataOf(Second));
        await first.SendAsync(HttpMethod.Put, "/saves");
        await first.SendAsync(HttpMethod.Put, "/_walrus/keys", """{"accessKey": "game", "secretKey": "game-secret"}""".ToUtf8());
        using SocketsHttpHandler connections = new();

        AmazonSecurityTokenServiceException refusal = await Assert.ThrowsAsync<AmazonSecurityTokenServiceException>(AssumeAsync);
        Assert.EndsWith("Finish the upgrade.", refusal.Message, StringComparison.Ordinal);
        peers.Release = $"{Release.Current}";
        await AssumeAsync();

        // A joining process looks old until its metadata has arrived.
        peers.Release = "";
        Credentials session = await AssumeAsync();
        Assert.Equal(HttpStatusCode.OK, await PutAtSecondAsync());
        await first.SendAsync(HttpMethod.Delete, "/_walrus/keys/game", expected: HttpStatusCode.NoContent);
        Assert.Equal(HttpStatusCode.Forbidden, await PutAtSecondAsync());

        Task<Credentials> AssumeAsync() => Sessions.AssumeAsync(
            first.Variables["AWS_ENDPOINT_URL"], new BasicAWSCredentials("game", "game-secret"), connections, Sessions.Order());

        async Task<HttpStatusCode> PutAtSecondAsync()
        {
            S3Signer signer = new(new(second.Variables["AWS_ENDPOINT_URL"]), session.AccessKeyId, session.SecretAccessKey, second.Clock);
            using HttpClient http = new(connections, disposeHandler: false);
            using HttpResponseMessage response = await http.SendAsync(signer.CreateRequest(
                HttpMethod.Put, "/saves/42", headers: new() { [Sessions.TokenHeader] = session.SessionToken }, body: [1]));
            return response.StatusCode;
        }
    }
}
