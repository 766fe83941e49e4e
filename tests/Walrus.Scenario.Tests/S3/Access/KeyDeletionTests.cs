using System.Net;
using Microsoft.Extensions.Time.Testing;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Access;

/// <summary>Tests the deletion of a key whose snapshot fails or takes long.</summary>
public sealed class KeyDeletionTests(Networks networks)
{
    private const string Unavailable = "503 ServiceUnavailable";

    [Fact]
    public async Task A_deletion_without_a_snapshot_takes_effect_and_succeeds_when_it_is_repeated()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket root = await TestBucket.CreateAsync(network), leaked = await root.WithNewKeyAsync("");
        string deletion = $"DELETE /_walrus/keys/{leaked.Key!.AccessKey}";
        (await root.SendAsync("POST /_walrus/snapshot")).Is("200");
        await Task.WhenAll(network.Nodes.Skip(1).Select(static node => node.StopAsync()));

        Assert.Contains("is in effect", (await root.SendAsync(deletion)).Is(Unavailable).Text, StringComparison.Ordinal);
        (await leaked.SendAsync("GET key")).Is("403 InvalidAccessKeyId");
        Assert.Contains("does not exist", (await root.SendAsync($"{deletion}typo")).Is(Unavailable).Text, StringComparison.Ordinal);

        await Task.WhenAll(network.Nodes.Skip(1).Select(static node => node.StartAsync()));
        (await root.SendAsync(deletion)).Is("204");
        (await root.SendAsync(deletion)).Is("404 NoSuchEntity");
    }

    [Fact]
    public async Task The_client_waits_for_a_long_snapshot()
    {
        FakeTimeProvider time = new();
        using SlowServer server = new(time);
        S3Client client = new(server, new Uri("http://localhost"), "root-id", "root-secret", time);

        Assert.Null(await Record.ExceptionAsync(() => client.DeleteKeyAsync("leaked", TestContext.Current.CancellationToken)));
    }

    private sealed class SlowServer(FakeTimeProvider time) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Method == HttpMethod.Delete)
                time.Advance(TimeSpan.FromMinutes(10));
            cancellationToken.ThrowIfCancellationRequested();
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.NoContent));
        }
    }
}
