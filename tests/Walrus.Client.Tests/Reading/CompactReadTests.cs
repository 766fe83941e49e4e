using CsCheck;
using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Client.Reading.Compact;
using Walrus.Client.Tests.Network;
using Walrus.Core.Compact;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;

namespace Walrus.Client.Tests.Reading;

/// <summary>Reads a compact blob of 12 rows, in windows of two rows. Each of ten nodes holds ten columns, and any 67 are enough.</summary>
[Scenario]
public sealed class CompactReadTests : ReadingNetwork
{
    private const int Length = 800_001, Windows = 6;

    private static readonly NodeFault[] FaultKinds =
        [NodeFault.Refuse, NodeFault.Lie, NodeFault.Swap, NodeFault.Truncate, NodeFault.Endless, NodeFault.Fail];

    private static readonly Gen<NodeFault> Faults = Gen.Int[0, FaultKinds.Length - 1].Select(static kind => FaultKinds[kind]);

    private EncodedBlob Blob => field ??= StoreCompact(Length);

    private CompactGeometry Geometry => Blob.Metadata.Geometry;

    private string[] Requests => [.. Network.Ways.SelectMany(static way => way.SliverRequests)];

    private IEnumerable<string> Liars =>
        Observed.Where(static seen => seen.Kind == NodeObservationKind.Wrong).Select(static seen => seen.Node.Name).Distinct().Order();

    protected override int Shards => 100;

    private protected override BlobReaderOptions Options { get; } = new() { WindowBytes = 140_000 };

    [Theory, InlineData(0), InlineData(1), InlineData(67 * 1022), InlineData(67 * 1022 + 1), InlineData(Length)]
    public async Task A_blob_is_read_with_every_consistency_check(int length)
    {
        EncodedBlob blob = StoreCompact(length);
        foreach (ConsistencyCheck check in Enum.GetValues<ConsistencyCheck>())
            Assert.Equal(blob.Bytes, await ReadAsync(blob, check: check));
    }

    [Fact]
    public async Task Each_node_gets_one_request_for_each_window()
    {
        Assert.Equal(Geometry.Rows * Geometry.RowLength, await CostOfAsync(range: null));
        Assert.All(Network.Ways, static way => Assert.Equal(Windows, way.Requests));
    }

    [Fact]
    public async Task The_following_window_is_fetched_while_one_waits_to_be_decoded()
    {
        await using BlobRead read = await OpenAsync(range: null);
        using ManualResetEventSlim release = new();
        Task[] busy = [.. Enumerable.Range(0, Network.Work.Slots).Select(_ => Network.Work.RunAsync(() => release.Wait(Test), Test))];
        Task copy = AssertContentAsync(read);
        try
        {
            await Until("the third window is requested", () => Network.Ways.TrueForAll(static way => way.Requests == 3));
        }
        finally
        {
            release.Set();
        }

        await Task.WhenAll([copy, .. busy]);
    }

    [Fact]
    public async Task A_node_that_begins_to_lie_during_a_read_is_identified()
    {
        await using BlobRead read = await OpenAsync(range: null);
        Network.Break(NodeFault.Lie, 1);
        await AssertContentAsync(read);
        Assert.Equal(["node-1"], Liars);
    }

    [Theory, InlineData(0), InlineData(3)]
    public async Task A_range_costs_only_its_rows(int nodesDown)
    {
        Network.Break(NodeFault.Refuse, Enumerable.Range(0, nodesDown));
        Assert.Equal(Geometry.RowLength, await CostOfAsync(new ByteRange(5 * Geometry.RowLength + 10, 4000)));
        Assert.Equal(2 * Geometry.RowLength, await CostOfAsync(new ByteRange(5 * Geometry.RowLength - 1, 2)));
        Assert.All(Requests, static path => Assert.EndsWith("/symbols", path, StringComparison.Ordinal));
    }

    [Theory, InlineData((int)NodeFault.Refuse), InlineData((int)NodeFault.Hang)]
    public async Task An_unverified_range_costs_only_its_symbols_unless_their_node_fails(int fault)
    {
        ByteRange range = new(Geometry.RowLength + 3 * Geometry.SymbolSize - 1, 2);
        Assert.Equal(2 * Geometry.SymbolSize, await CostOfAsync(range, verifies: false));
        Assert.Equal(2, Requests.Length);

        Network.Break((NodeFault)fault, HolderOf(Blob, 3));
        Assert.Equal(Geometry.RowLength, await Network.PumpAsync(CostOfAsync(range, verifies: false)));
    }

    [Fact]
    public Task Any_range_is_correct_with_any_three_nodes_faulty() =>
        Gen.Select(Gen.Shuffle(Enumerable.Range(0, 10).ToArray(), 3), Faults.Array[3], Gen.Int[0, Length], Gen.Int[0, 300_000]).ForAllAsync(
            async drawn =>
            {
                var (nodes, faults, offset, length) = drawn;
                Recover();
                foreach ((int node, NodeFault fault) in nodes.Zip(faults))
                    Network.Break(fault, node);
                await CostOfAsync(new ByteRange(offset, Math.Min(length, Length - offset)));
                Assert.Empty(Liars.Except(nodes.Select(static node => $"node-{node}")));
            },
            iter: 40);

    [Fact]
    public Task Any_unverified_range_is_correct_with_up_to_three_nodes_down() =>
        Gen.Select(Gen.Int[0, 9].Array[0, 3], Gen.Int[0, Length], Gen.Int[0, 600].Select(static root => root * root)).ForAllAsync(
            async drawn =>
            {
                var (nodes, offset, length) = drawn;
                Recover();
                Network.Break(NodeFault.Refuse, nodes);
                await CostOfAsync(new ByteRange(offset, Math.Min(length, Length - offset)), verifies: false);
            },
            iter: 60);

    [Fact]
    public async Task Column_roots_identify_the_nodes_that_lie_once_for_the_whole_read()
    {
        Corrupt(Enumerable.Range(0, Shards).Where(column => HolderOf(Blob, column) < 3));
        await using BlobRead read = await OpenAsync(range: null);
        Assert.Equal(["node-0", "node-1", "node-2"], Liars);

        Recover();
        await read.CopyToAsync(Stream.Null, Test);
        Assert.Equal(7 * (Windows - 1), Requests.Length);
        Assert.Equal(Network.Committee.Members[3..].Select(static node => node.NodeId).ToHashSet(), read.Served.Bytes.Keys.ToHashSet());
    }

    [Fact]
    public async Task A_node_that_sends_wrong_rows_of_correct_columns_is_reported()
    {
        Network.Break(NodeFault.LieInSymbols, 4);
        await CostOfAsync(range: null);
        Assert.Equal(["node-4"], Liars);
    }

    [Fact]
    public async Task A_third_of_the_columns_may_be_wrong_even_if_every_node_has_some()
    {
        Corrupt(Enumerable.Range(0, 33));
        await CostOfAsync(range: null);

        Corrupt([33]);
        await Assert.ThrowsAsync<BlobUnavailableException>(() => OpenAsync(range: null));
    }

    [Fact]
    public async Task Hanging_nodes_delay_only_the_first_window()
    {
        Network.Break(NodeFault.Hang, 1, 4, 8);
        await Network.PumpAsync(CostOfAsync(range: null));
        Assert.InRange(Network.Time.GetUtcNow() - Network.Start, Options.SlowAfter, 1.5 * Options.SlowAfter);
        Assert.All(Network.Ways, static way => Assert.Equal(0, way.Hanging));
    }

    [Fact]
    public async Task A_busy_node_is_retried_a_few_times_if_it_cannot_be_replaced()
    {
        Network.Break(NodeFault.Refuse, 0, 1, 2);
        Network.Break(NodeFault.Busy, 3);
        await Assert.ThrowsAsync<BlobUnavailableException>(() => Network.PumpAsync(OpenAsync(range: null)));

        int earlier = Network.Ways[3].Requests;
        Task<long> read = CostOfAsync(range: null);
        await Network.PumpUntilAsync(() => Network.Ways[3].Requests > earlier);
        Network.Break(NodeFault.None, 3);
        await Network.PumpAsync(read);
    }

    [Fact]
    public async Task A_read_that_nodes_hold_for_a_challenge_is_recognized_as_held()
    {
        Network.Break(NodeFault.Paused, Enumerable.Range(0, 10));
        BlobUnavailableException held = await Assert.ThrowsAsync<BlobUnavailableException>(() => Network.PumpAsync(OpenAsync(range: null)));
        Assert.True(HeldRead.Explains(held));
        Assert.Equal(Network.Start, Network.Time.GetUtcNow());
    }

    [Fact]
    public async Task With_four_nodes_wiped_the_error_names_them()
    {
        await CostOfAsync(range: null);
        Network.Nodes[..3].ForEach(static node => node.Wipe());
        await CostOfAsync(range: null);

        Network.Nodes[3].Wipe();
        BlobUnavailableException lost = await Assert.ThrowsAsync<BlobUnavailableException>(() => OpenAsync(range: null));
        Assert.Contains("needs 67 of its 100 columns, but only 60 are available", lost.Message, StringComparison.Ordinal);
        Assert.Contains("node-0, node-1, node-2, node-3.", lost.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Columns_of_former_owners_are_combined_with_the_others(bool leftInLastEpoch)
    {
        // The last five nodes have left. The first five have taken over their shards, but have not received them yet.
        CommitteeSnapshot old = Network.Committee;
        IEnumerable<CommitteeMember> members = old.Members[..5].Zip(
            old.Members[5..],
            static (node, left) => new CommitteeMember(node.NodeId, node.Name, node.Url, node.PublicKey, node.Shards.Concat(left.Shards)));
        CommitteeSnapshot committee = new(new Epoch(7), Network.Parameters, members)
        {
            Previous = leftInLastEpoch ? old : null,
            FormerMembers = leftInLastEpoch ? [] : old.Members[5..],
        };
        Network.Break(NodeFault.Refuse, 0, 6, 7);

        await using BlobRead read = await Reader.OpenAsync(Blob.Metadata, committee, range: null, ConsistencyCheck.Default, Test);
        await AssertContentAsync(read);
    }

    [Fact]
    public async Task Nodes_that_serve_only_whole_slivers_can_serve_a_range()
    {
        Network.Nodes.ForEach(static node => node.ServesSymbolBundles = false);
        Network.Break(NodeFault.NoBundles, 0, 1, 2, 3);
        await CostOfAsync(new ByteRange(300_000, 100));
        Assert.Empty(Observed);
    }

    [Fact]
    public async Task A_wrong_row_hash_fails_only_that_row_and_blames_no_node()
    {
        BlobMetadata honest = Blob.Metadata.Metadata;
        EncodedBlob forged = Blob.Under(
            new(honest.EncodingType, honest.UnencodedLength, honest.ColumnRoots, honest.RowHashes.SetItem(5, default)));
        forged.StoreOn(Network);

        Assert.Equal(Blob.Bytes[..100], await ReadAsync(forged, new ByteRange(0, 100)));
        await Assert.ThrowsAsync<InconsistentBlobException>(() => ReadAsync(forged));
        Assert.Empty(Observed);
    }

    [Fact]
    public async Task Only_the_strict_check_notices_a_wrong_root_of_an_unused_column()
    {
        BlobMetadata honest = Blob.Metadata.Metadata;
        EncodedBlob forged = Blob.Under(
            new(honest.EncodingType, honest.UnencodedLength, honest.ColumnRoots.SetItem(99, default), honest.RowHashes));
        forged.StoreOn(Network);

        Assert.Equal(Blob.Bytes, await ReadAsync(forged));
        await Assert.ThrowsAsync<InconsistentBlobException>(() => ReadAsync(forged, check: ConsistencyCheck.Strict));
    }

    [Fact]
    public async Task A_blob_larger_than_the_memory_budget_is_read_while_nodes_lie()
    {
        EncodedBlob large = StoreCompact(5_000_000);
        Network.Break(NodeFault.Lie, 0, 1, 2);
        BlobReader reader = new(Network.Clients, new MemoryBudget(2 << 20, Network.Time), Network.Work, Network.Time);

        await using BlobRead read = await reader.OpenAsync(large.Metadata, Network.Committee, range: null, ConsistencyCheck.Default, Test);
        await AssertContentAsync(read, large);
    }

    [Fact]
    public async Task Cancelling_a_read_stops_its_prefetch()
    {
        using CancellationTokenSource stop = new();
        await using (BlobRead read = await OpenAsync(range: null))
        {
            Network.Break(NodeFault.Hang, 0);
            Task copy = read.CopyToAsync(Stream.Null, stop.Token);
            await Until("the prefetch hangs", () => Network.Ways[0].Hanging == 1);
            await stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => copy);
        }

        Assert.Equal(0, Network.Ways[0].Hanging);
    }

    [Fact]
    public async Task A_healer_gets_verified_columns_from_the_other_nodes()
    {
        Corrupt([1, 2]);
        int healing = HolderOf(Blob, 0);
        HashSet<ObjectId> askedLast = [Network.Committee.Members[healing].NodeId];

        using FetchedColumns columns =
            await Reader.FetchColumnsAsync(Blob.Metadata, Network.Committee, askedLast, Network.Work, verifies: true, Test);

        Assert.Equal(Enumerable.Repeat(SliverFault.None, 67), SliverVerifier.Check(columns.Slivers, Blob.Metadata));
        Assert.Equal(0, Network.Ways[healing].Requests);
    }

    private EncodedBlob StoreCompact(int length)
    {
        EncodedBlob blob = EncodedBlob.Encode(Network.Parameters, EncodedBlob.Pattern(length, seed: 1), EncodingType.Compact);
        blob.StoreOn(Network);
        return blob;
    }

    /// <summary>Replaces stored columns with those of another blob.</summary>
    private void Corrupt(IEnumerable<int> columns)
    {
        EncodedBlob other = EncodedBlob.Encode(Network.Parameters, EncodedBlob.Pattern(Length, seed: 2), EncodingType.Compact);
        foreach (SliverPairIndex pair in columns.Select(static column => new SliverPairIndex(column)))
            Network.Nodes[HolderOf(Blob, pair.Value)].Add(Blob.Id, pair, Axis.Primary, other.Sliver(pair, Axis.Primary));
    }

    /// <summary>Ends all injected faults, clears the records, and lets the reader forget which nodes have failed.</summary>
    private void Recover()
    {
        Network.Break(NodeFault.None, Enumerable.Range(0, 10));
        Network.Ways.ForEach(static way => way.SliverRequests.Clear());
        Network.Time.Advance(Options.Suspicion);
        Observed.Clear();
    }

    private Task<BlobRead> OpenAsync(ByteRange? range, bool verifies = true) =>
        Reader.OpenAsync(Blob.Metadata, Network.Committee, range, ConsistencyCheck.Default, skipsRoots: !verifies, Test);

    /// <summary>Reads a range, checks its content, and returns the number of bytes for which the nodes are credited.</summary>
    private async Task<long> CostOfAsync(ByteRange? range, bool verifies = true)
    {
        await using BlobRead read = await OpenAsync(range, verifies);
        await AssertContentAsync(read);
        return read.Served.Bytes.Values.Sum();
    }

    private async Task AssertContentAsync(BlobRead read, EncodedBlob? blob = null)
    {
        using MemoryStream bytes = new();
        await read.CopyToAsync(bytes, Test);
        Assert.True((blob ?? Blob).Bytes.AsSpan((int)read.Range.Offset, (int)read.Length).SequenceEqual(bytes.ToArray()));
    }
}
