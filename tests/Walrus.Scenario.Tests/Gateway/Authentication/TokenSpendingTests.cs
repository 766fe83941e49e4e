using System.Buffers.Text;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Walrus.Gateway.Authentication;
using Walrus.Gateway.Payments;
using Walrus.Runtime.Http;
using Walrus.Scenario.Tests.Server.Backups;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Gateway.Authentication;

public sealed class TokenSpendingTests(PostgresServer postgres)
{
    private static readonly string[] Unsigned = ["--jwt-verify-upload", "true"];

    [Fact]
    public async Task A_token_does_not_pay_again_after_a_restart()
    {
        await using BackupNetwork network = new();
        network.Options.AddRange(Unsigned);
        await network.StartAsync();
        Assert.Equal(HttpStatusCode.OK, await StoreAsync(network.Gateway));

        await network.StopAsync();
        await network.StartAsync();

        Assert.Equal(HttpStatusCode.TooManyRequests, await StoreAsync(network.Gateway));
    }

    [Fact]
    [Needs(Tool.Postgres)]
    public async Task A_token_pays_at_only_one_gateway_of_a_cluster()
    {
        await using HostedCluster cluster = new(await postgres.CreateDatabaseAsync("tokens"), gateways: 2);
        int[] gateways = [HostedCluster.Nodes, HostedCluster.Nodes + 1];
        await Task.WhenAll(Enumerable.Range(0, HostedCluster.Nodes + 2).Select(host => cluster.StartAsync(host, Unsigned)));

        HttpStatusCode[] answers = await Task.WhenAll(gateways.Select(host => StoreAsync(cluster[host].Gateway)));

        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.TooManyRequests], answers.Order());
        Assert.NotNull(cluster[gateways[0]].Services.GetRequiredService<ReaderAccounts>().Shared);
    }

    [Fact]
    public async Task A_token_is_forgotten_only_after_no_upload_can_spend_it()
    {
        using TemporaryFolder folder = new();
        FakeTimeProvider time = new();
        UploadToken token = TokenFor(time);
        Assert.True(await SpendAsync(token));

        time.Advance(TimeSpan.FromDays(1));
        Assert.False(await SpendAsync(token));
        time.Advance(TimeSpan.FromDays(2));
        Assert.True(await SpendAsync(TokenFor(time)));

        Assert.Single(Directory.GetFiles(folder.Path));
        Assert.Equal("EXPIRED_SIGNATURE", (await Assert.ThrowsAsync<RefusalException>(() => SpendAsync(token))).Reason);

        Task<bool> SpendAsync(UploadToken spent) =>
            new TokenSpending(new LocalSpentTokens(folder.Path), time, NullLogger<TokenSpending>.Instance).TrySpendAsync(spent);
    }

    private static UploadToken TokenFor(TimeProvider time) =>
        new() { Id = $"{Guid.NewGuid()}", Expiry = (ulong)time.GetUtcNow().ToUnixTimeSeconds() };

    private static async Task<HttpStatusCode> StoreAsync(HttpClient gateway)
    {
        using HttpRequestMessage request = new(HttpMethod.Put, "/v1/blobs") { Content = new StringContent($"{Guid.NewGuid()}") };
        request.Headers.Authorization = new("Bearer", $"e30.{Base64Url.EncodeToString("""{"jti":"a","exp":9000000000}"""u8)}.");
        using HttpResponseMessage answer = await gateway.SendAsync(request, TestContext.Current.CancellationToken);
        return answer.StatusCode;
    }
}
