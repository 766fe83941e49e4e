using System.Text;
using System.Text.Json.Nodes;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Cli.Support;
using Walrus.Network.Tests.Cli.Network;
using Walrus.Testing;

namespace Walrus.Network.Tests.Cli.Publishing;

public sealed class CollectionStatusTests(LiveNetwork live)
{
    [Fact]
    public async Task Status_fails_if_the_nodes_have_lost_a_blob_that_the_ledger_lists()
    {
        BlobId id = await PublishAsync(live, "a lost pack");
        using Meddler gateway = new(await live.CreateHandlerAsync(), static (request, body) =>
        {
            if (!request.RequestUri!.Query.Contains("probe=true", StringComparison.Ordinal))
                return body;
            JsonNode holdings = JsonNode.Parse(body)!;
            holdings["blobs"]![0]!["unreadable"] = true;
            return Encoding.UTF8.GetBytes(holdings.ToJsonString());
        });

        (await Task.Run(() => CliRun.Of(gateway, "collection", "status", $"{id}"))).AssertFails(1, "1 of its 2 blobs cannot be read");
        (await live.RunAsync("collection", "status", $"{id}")).AssertDone();
    }

    [Fact]
    public async Task Status_asks_again_if_the_gateway_skips_the_probe_and_then_fails()
    {
        BlobId id = await PublishAsync(live, "a busy gateway");
        int skips = 3;
        using Meddler gateway = new(await live.CreateHandlerAsync(), (request, body) =>
            request.RequestUri!.Query.Contains("probe=true", StringComparison.Ordinal) && skips-- > 0
                ? [.. "{\"probed\":false,"u8, .. body.AsSpan(1)]
                : body);
        using HttpClient http = new(gateway) { BaseAddress = (await live.GetAsync()).Gateway.BaseAddress };
        using WalrusClient walrus = new(http, new() { MaxAttempts = 2, RetryDelay = TimeSpan.FromMilliseconds(1) });

        WalrusException busy = await Assert.ThrowsAsync<WalrusException>(() => walrus.Collections.GetStatusAsync(id));
        Assert.Contains("could not check", busy.Message, StringComparison.Ordinal);
        Assert.Equal(0, (await walrus.Collections.GetStatusAsync(id)).UnreadableBlobs);
        Assert.Equal(-1, skips);
    }

    [Fact]
    public void The_help_says_what_the_status_does_not_check() =>
        Assert.Matches(@"not\s+their\s+disks", CliRun.Of("collection", "status", "--help").Out);

    [Fact, Scenario]
    public async Task Status_with_a_genesis_says_what_the_proofs_do_not_show()
    {
        // The command rejects proofs that are old by its own clock.
        await using LiveNetwork own = new(new() { Nodes = 1, Shards = LiveNetwork.Shards, StartTime = TimeProvider.System.GetUtcNow() });
        BlobId id = await PublishAsync(own, "a proven pack");
        using TemporaryFolder folder = new();
        WalrusNetwork network = await own.GetAsync();
        string genesis = folder.Write("genesis", await network.Gateway.GetByteArrayAsync(new Uri("/v1/ledger/genesis", UriKind.Relative)));

        CliRun run = await own.RunAsync("collection", "status", $"{id}", "--genesis", genesis);
        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Contains("not that the nodes still have it", run.Error, StringComparison.Ordinal);
    }

    private static async Task<BlobId> PublishAsync(LiveNetwork network, string text)
    {
        CollectionFile[] files = [CollectionFile.FromBytes("a", Encoding.UTF8.GetBytes(text))];
        return (await (await network.GetAsync()).Walrus.Collections.PublishAsync(files)).Id;
    }
}
