using System.Net;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Networks;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Joining;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Following;

public sealed class JoiningTests
{
    [Fact]
    public async Task A_follower_accepts_a_genesis_file_downloaded_from_a_gateway()
    {
        await using TwoOperators operators = await TwoOperators.StartAsync();
        string json = await operators.Founder.Gateway.GetStringAsync(new Uri("/v1/ledger/genesis", UriKind.Relative));
        await File.WriteAllTextAsync(operators.GenesisFile, json);
        BlobId blob = await operators.StoreAsync([1, 2]);
        await using HostedServer follower = await operators.StartFollowerAsync(operators.NodeUrl(0));
        await operators.ReachedAsync(follower);
        Assert.Equal([1, 2], await follower.Gateway.GetByteArrayAsync(new Uri($"/v1/blobs/{blob}", UriKind.Relative)));
    }

    [Fact]
    public async Task A_new_operator_joins_from_a_signed_snapshot_and_refuses_an_altered_one()
    {
        await using TwoOperators operators = await TwoOperators.StartAsync();
        BlobId before = await operators.StoreAsync([1, 2]);
        await operators.AdvanceAsync(epochs: 2);
        BlobId after = await operators.StoreAsync([3, 4]);
        await Until("the founder offers a certified snapshot", async () =>
        {
            using HttpResponseMessage answer = await operators.Founder.Gateway.GetAsync(new Uri("/v1/ledger/snapshot", UriKind.Relative));
            return answer.IsSuccessStatusCode
                && SnapshotSummary.Of(BcsFormat.FromBytes<Certificate>(await answer.Content.ReadAsByteArrayAsync())).Epoch == new Epoch(3);
        });

        Assert.Contains("hash that the committee has signed", await RefusalAsync(operators, "/snapshots/"), StringComparison.Ordinal);
        Assert.Contains("is not used", await RefusalAsync(operators, "/handovers/"), StringComparison.Ordinal);
        Assert.Contains("dated ahead", await RefusalAsync(operators, altered: null), StringComparison.Ordinal);

        for (int start = 0; start < 2; start++)
        {
            HostedServer follower = await operators.StartFollowerAsync(
                operators.NodeUrl(1), "--dev", "true", "--join-from-snapshot", "true");
            ulong height = await operators.ReachedAsync(follower);
            WalrusTestClient reader = new(follower.Gateway);
            Assert.Equal([1, 2], await reader.ReadAsync(before));
            Assert.Equal([3, 4], await reader.ReadAsync(after));
            LedgerClient ledger = new(follower.Gateway);
            Assert.Equal(height, (await ledger.GetBlockAsync(height)).Header.Height);
            Assert.Equal(HttpStatusCode.NotFound, (await Assert.ThrowsAsync<LedgerApiException>(() => ledger.GetBlockAsync(1))).Code);
            Assert.Equal(2, (await ledger.GetProofAsync(before, new Epoch(1))).Handovers.Length);
            await follower.StopAsync();
        }
    }

    /// <summary>
    /// Joins through a source that tampers with one kind of response, asserts that nothing is stored, and returns the first warning.
    /// </summary>
    private static async Task<string> RefusalAsync(TwoOperators operators, string? altered)
    {
        Genesis genesis = BcsFormat.FromBytes<Genesis>(await File.ReadAllBytesAsync(operators.GenesisFile));
        LedgerFounding founding = new(genesis, new BlsAggregateVerifier());
        await using MemoryLedgerJournal journal = new();
        await using MemoryCheckpointStore checkpoints = new();
        await founding.FoundAsync(journal, default);
        (MemoryLedgerSnapshots snapshots, List<string> warnings) = (new(), []);
        using Altering network = new(altered);
        SnapshotJoin join = new(founding, journal, snapshots, checkpoints, TimeProvider.System)
        {
            FollowsAnyClock = altered is not null,
            Warn = warnings.Add,
        };

        Assert.Null(await join.RunAsync([LedgerSource.OfNode(network, new Uri(operators.GatewayUrl), default)], network, default));
        Assert.Equal((1, 0, 0), (await journal.GetHeadAsync(), (await snapshots.ListAsync()).Count, checkpoints.ListHandovers().Count));
        return warnings[0];
    }

    private sealed class Altering(string? path) : DelegatingHandler(new SocketsHttpHandler()), IStorageNodeConnector
    {
        public HttpMessageHandler HandlerFor(Uri nodeUrl) => this;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            HttpResponseMessage answer = await base.SendAsync(request, cancellationToken);
            if (path is null || !request.RequestUri!.AbsolutePath.Contains(path, StringComparison.Ordinal))
                return answer;
            byte[] bytes = await answer.Content.ReadAsByteArrayAsync(cancellationToken);
            bytes[^1] ^= 1;
            answer.Content = new ByteArrayContent(bytes);
            return answer;
        }
    }
}
