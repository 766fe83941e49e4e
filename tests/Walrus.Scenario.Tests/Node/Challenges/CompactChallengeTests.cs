using System.Buffers;
using Walrus.Client.Auditing;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;
using Walrus.Core.Slivers;
using Walrus.Gateway.Development;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Events;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Network.Support.Node.Support;
using Walrus.Scenario.Tests.Node.Healing;
using Walrus.Scenario.Tests.Runtime.Challenges;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Challenges;

/// <summary>Ten nodes hold 31 shards. The last node keeps its slivers on a simulated hard disk.</summary>
public sealed class CompactChallengeTests : IAsyncLifetime
{
    private const int NodeOnHardDisk = 9;

    private readonly HardDisk _disk = new();
    private WalrusNetwork _network = null!;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        ISliverStore onDisk = await EmbeddedSliverStore.OpenAsync(_disk.Mount(new MemoryDevice()), null, cancellationToken: Test);
        int node = 0;
        _network = await WalrusNetwork.StartAsync(
            new() { Shards = 31, Seed = 81, CreateStore = () => node++ == NodeOnHardDisk ? onDisk : new MemorySliverStore() });
        await NodeMonitor.EventuallyAllAttestAsync(_network);
    }

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task Nodes_that_drop_half_of_200_blobs_or_keep_only_hashes_fail_and_the_others_pass()
    {
        BlobId[] blobs = new BlobId[200];
        ParallelOptions options = new() { MaxDegreeOfParallelism = 8 };
        await Parallel.ForAsync(0, blobs.Length, options, async (i, _) => blobs[i] = await StoreAsync(2000 + 250 * i));
        await StoreInconsistentAsync();
        await AdvanceToChallengeAsync();
        SliverKey[] columns = [.. blobs.SelectMany(StoreOf(1).ListSlivers)];
        new Random(81).Shuffle(columns);
        foreach (SliverKey key in columns[..(columns.Length / 2)])
            await StoreOf(1).DeleteSliverAsync(key, Test);
        foreach (BlobId blob in blobs)
            await KeepOnlyHashesAsync(StoreOf(4), blob);

        ChallengeTranscript transcript = await RunChallengeAsync();

        await AssertRefutedAsync(1, 4);
        ILookup<ObjectId, string> unpaid = ChallengeAudit.Verify(transcript).Shards
            .Where(static finding => !finding.IsPaid).ToLookup(static finding => finding.Node, static finding => finding.Reason);
        Assert.Equal(2, unpaid.Count);
        Assert.All(unpaid[_network.Nodes[1].Id], static reason => Assert.Matches(@"it lacked \d+ of its 12 symbols", reason));
        Assert.All(unpaid[_network.Nodes[4].Id], static reason => Assert.Matches(@"its symbol of blob \S+ is wrong", reason));
    }

    [Fact]
    public async Task A_node_that_cannot_heal_an_inconsistent_blob_passes()
    {
        BlobId inconsistent = await StoreInconsistentAsync();
        await StoreAsync(40_000);
        await AdvanceToChallengeAsync();
        await StoreOf(NodeOnHardDisk).DeleteBlobAsync(inconsistent, Test);

        ChallengeTranscript transcript = await RunChallengeAsync();

        Assert.Contains(transcript.Rounds[0].Compact!.Blobs, blob => blob.Id == inconsistent);
        await AssertRefutedAsync();
    }

    [Fact]
    public async Task Nodes_that_lack_an_unrecoverable_blob_pass_and_full_blobs_are_still_compared()
    {
        BlobId lost = await StoreAsync(40_000);
        await NodeMonitor.StoreAsync(_network, 5000);
        await AdvanceToChallengeAsync();
        for (int node = 0; node < 4; node++)
            await StoreOf(node).DeleteBlobAsync(lost, Test);
        await _network.Nodes[5].InjectAsync(new NodeFault(NodeFaultKind.AnswerWrongly));

        ChallengeTranscript transcript = await RunChallengeAsync();

        Assert.Single(transcript.Rounds[0].Blobs);
        Assert.Equal(lost, Assert.Single(transcript.Rounds[0].Compact!.Blobs).Id);
        await AssertRefutedAsync(5);
        AssertAuditChecksCompactEvidence(transcript);
    }

    private static void AssertAuditChecksCompactEvidence(ChallengeTranscript transcript)
    {
        CompactTranscript honest = transcript.Rounds[0].Compact!;
        CompactTranscript[] forgeries =
        [
            honest with { Answers = [honest.Answers[0] with { SymbolsHash = default }] },
            honest with { Answers = [honest.Answers[0] with { Symbols = [new byte[] { 5 }] }] },
            honest with { Metadata = [new byte[] { 0, 64 }] },
            honest with { Blobs = [] },
        ];
        Assert.All(forgeries, forged => Assert.Throws<ChallengeAuditException>(() => ListOutcomes(forged)));

        // An auditor of release 1.2 ignores this part of the transcript.
        Assert.Equal(ListOutcomes(honest), ListOutcomes(null));

        IEnumerable<ShardOutcome> ListOutcomes(CompactTranscript? compact) => ChallengeAudit
            .Verify(transcript with { Rounds = [transcript.Rounds[0] with { Compact = compact }] })
            .Shards.Select(static finding => finding.Outcome);
    }

    private static async Task KeepOnlyHashesAsync(ISliverStore store, BlobId blob)
    {
        foreach (SliverKey key in store.ListSlivers(blob))
        {
            using IMemoryOwner<byte> stored = (await store.ReadSliverAsync(key, Test))!;
            Sliver column = Sliver.FromBytes(stored.Memory, key.Axis);
            int rows = column.Data.Length / column.SymbolSize;
            byte[] hashes = new byte[column.Data.Length];
            MerkleHasher.HashLeaves(column.Data.Span, column.SymbolSize, column.SymbolSize, rows, hashes);
            await store.DeleteSliverAsync(key, Test);
            await store.PutSliverAsync(key, new Sliver(key.Axis, column.Index, column.SymbolSize, hashes).ToBytes(), Test);
        }
    }

    private ISliverStore StoreOf(int node) => _network.Nodes[node].Store;

    private async Task<BlobId> StoreAsync(int length) => (await CompactBlob.StoreAsync(_network.Gateway, length)).Id;

    private async Task<BlobId> StoreInconsistentAsync()
    {
        DishonestWriter writer = new(_network, Bytes.Random(30_000, 30_000), row: 25, EncodingType.Compact);
        await writer.StoreAsync();
        return writer.Blob;
    }

    /// <summary>Stops a minute before the first round, so that nodes do not notice damage and heal it before they answer.</summary>
    private async Task AdvanceToChallengeAsync() => await _network.Clock.AdvanceAsync(TimeSpan.FromMinutes(44), Test);

    private async Task<ChallengeTranscript> RunChallengeAsync()
    {
        _disk.Reset();
        await _network.Clock.AdvanceAsync(TimeSpan.FromMinutes(14), Test);
        // Besides answering, the disk has served the comparisons and the other nodes' repairs, which have no deadline.
        ChallengeOpening opening = _network.Ledger.Read(static machine => machine.Challenge.Rounds.Single().Opening!);
        TimeSpan allowed = TimeSpan.FromMilliseconds(opening.CommitByMs - opening.AtMs);
        Timing.Report("the simulated disk's work", _disk.Usage.Elapsed, allowed);
        Assert.InRange(_disk.Usage.Elapsed, HardDisk.SeekTime, allowed);

        Uri route = new($"/v1/challenges/{opening.Epoch}", UriKind.Relative);
        return ChallengeTranscript.Parse(await _network.Gateway.GetByteArrayAsync(route, Test));
    }

    private async Task AssertRefutedAsync(params int[] nodes)
    {
        await _network.Clock.AdvanceEpochsAsync(1, Test);
        ChallengeSettled settled = Assert.Single(Settlements.Of(_network));
        Assert.True(settled.Applied);
        // A single shard of a cheating node can be lucky, so this checks the ledger's verdict on whole nodes.
        ObjectId[] expected = [.. nodes.Select(node => _network.Nodes[node].Id).Order()];
        Assert.Equal(expected, _network.Ledger.Read(static machine => machine.Challenge.Failing.ToArray()));
        Assert.Equal(expected, from member in settled.Members where !member.Unproven.IsEmpty orderby member.Node select member.Node);
        Assert.All(
            settled.Members.SelectMany(static member => member.Unproven),
            static shard => Assert.Equal(UnprovenReason.Refuted, shard.Reason));
    }
}
