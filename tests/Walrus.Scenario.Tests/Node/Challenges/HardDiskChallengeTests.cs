using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;
using Walrus.Ledger.Challenges;
using Walrus.Network.Support.Node.Challenges;
using Walrus.Node.Challenges;
using Walrus.Scenario.Tests.Node.Support;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Ledgers;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Node.Challenges;

/// <summary>
/// Runs a real store on a simulated hard disk. The disk has no cache, so the time for a sample is the sum of its blobs' times.
/// </summary>
public sealed class HardDiskChallengeTests : IAsyncLifetime
{
    private const ulong Tiny = 1000, S3 = 26_500_000, Largest = 101UL * 201 * 65_534;
    private const int Shards = 301, Windows = 1024, BundleBytes = 2 << 20;

    private static readonly (string Name, Func<int, ulong> SizeOf)[] Samples =
    [
        ("1 KB", static _ => Tiny),
        ("26.5 MB", static _ => S3),
        ("1.33 GB", static _ => Largest),
        ("mixed", static window => window % 100 == 99 ? Largest : window % 2 == 1 ? S3 : Tiny),
    ];

    private readonly HardDisk _disk = new();
    private ChallengedStore _node = null!;
    private ulong _blobs;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() =>
        _node = new(await EmbeddedSliverStore.OpenAsync(_disk.Mount(new SparseDevice()), null, cancellationToken: Test), Shards);

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    /// <summary>
    /// For the deployment with twelve disks per node, the test assumes the worst case, in which the whole sample is on one disk.
    /// </summary>
    [Theory]
    [InlineData("10 nodes on 4 disks", 31, 3)]
    [InlineData("4 nodes, a disk each", 76, 1)]
    [InlineData("10 nodes, 12 disks each", 31, 1)]
    [InlineData("30 nodes, a disk each", 11, 1)]
    public async Task An_honest_node_needs_at_most_half_of_its_deadline(string deployment, int weight, int nodesPerDisk)
    {
        Dictionary<ulong, TimeSpan> times = [];
        foreach (ulong size in (ulong[])[Tiny, S3, Largest])
        {
            DiskUsage usage = await ReadAsync(await StoreAsync(size, weight, BundleBytes), ShardsOf(weight));
            // On a shared disk, another node may move the disk head before any read.
            times[size] = nodesPerDisk * (usage.Elapsed + HardDisk.SeekTime * (nodesPerDisk == 1 ? 0 : usage.Reads - usage.Seeks));
        }

        string specification = Repository.Read("docs/spec/proof-of-storage.md");
        Assert.All(Samples, sample =>
        {
            RoundPlan first = Plan(0, weight, nodesPerDisk, sample.SizeOf), last = Plan(2, weight, nodesPerDisk, sample.SizeOf);
            double neededMs = Enumerable.Range(0, first.Windows).Sum(window => times[sample.SizeOf(window)].TotalMilliseconds);
            Timing.Report($"{deployment}, {sample.Name}: percent of the deadline", 100 * neededMs / first.AllowedMs, 50);
            Assert.InRange(neededMs, 1, first.AllowedMs / 2);

            string row = $"| {deployment} | {sample.Name} | {first.AllowedMs / 1000} s | {first.Windows} | {last.Windows} "
                + $"| {Detection(0.01, first)} | {Detection(0.01, first, first, last)} | {Detection(0.1, first, first, last)} |";
            Assert.True(specification.Contains(row, StringComparison.Ordinal), $"The specification lacks {row}");
        });
    }

    [Fact]
    public async Task Reading_by_blob_meets_the_old_deadline_but_reading_by_shard_does_not()
    {
        TimeSpan allowed = TimeSpan.FromMicroseconds(Shards * 250);
        BlobId blob = await StoreAsync(1_000_000, weight: 76, BundleBytes);
        TimeSpan byShard = TimeSpan.Zero;
        foreach (ShardIndex shard in ShardsOf(76))
            byShard += (await ReadAsync(blob, [shard])).Elapsed;

        DiskUsage byBlob = await ReadAsync(blob, ShardsOf(76));

        Timing.Report("a blob of 1 MB, shard by shard", byShard, allowed);
        Timing.Report("a blob of 1 MB, all shards at once", byBlob.Elapsed, allowed);
        Assert.True(byShard > 10 * allowed && byBlob.Elapsed < allowed / 2);
        Assert.Equal(1, byBlob.Seeks);
    }

    [Theory]
    [InlineData(Tiny)]
    [InlineData(S3)]
    public async Task Individually_uploaded_slivers_are_read_within_the_time_limit_of_the_last_round(ulong size)
    {
        DiskUsage usage = await ReadAsync(await StoreAsync(size, weight: 76, bundleBytes: 0), ShardsOf(76));

        RoundPlan last = Plan(2, weight: 76, nodesPerDisk: 1, _ => size);
        Assert.Equal(2 * 76, usage.Seeks);
        Assert.InRange(last.Windows * usage.Elapsed.TotalMilliseconds, 1, 0.8 * last.AllowedMs);
    }

    [Theory]
    [InlineData(200, Tiny, 31)]
    [InlineData(200, 1_000_000, 76)]
    [InlineData(16, S3, 76)]
    [InlineData(1, Largest, 11)]
    public async Task An_honest_node_reads_its_compact_symbols_in_half_of_its_deadline(int blobs, ulong size, int weight)
    {
        SortedSet<BlobId> sample = [];
        while (sample.Count < blobs)
            sample.Add(await StoreAsync(size, weight, BundleBytes, EncodingType.Compact));
        ChallengeQuestion question = _node.Answerer.Ask(default, new SampledBlobs(Full: [], [.. sample]), _ => (long)size);
        _disk.Reset();

        NodeAnswers answers = await _node.Answerer.AnswerAsync(question, ShardsOf(weight), _ => false, Test);

        Assert.Empty(answers.Missing);
        ulong allowedMs = Plan(0, weight, nodesPerDisk: 1, _ => size, blobs).AllowedMs;
        Timing.Report($"{blobs} compact blobs of {size} bytes", _disk.Usage.Elapsed, TimeSpan.FromMilliseconds(allowedMs));
        Assert.InRange(_disk.Usage.Elapsed.TotalMilliseconds, 1, allowedMs / 2);
    }

    private static ShardIndex[] ShardsOf(int weight) => [.. Enumerable.Range(0, weight).Select(static shard => new ShardIndex(shard))];

    /// <summary>Returns the probability that every one of the given rounds samples a lost blob.</summary>
    private static string Detection(double lost, params RoundPlan[] rounds)
    {
        double percent = rounds.Aggregate(100.0, (chance, round) => chance * (1 - Math.Exp(-round.Windows * lost)));
        return $"{Math.Min(99, (int)percent)} %";
    }

    private static RoundPlan Plan(int round, int weight, int nodesPerDisk, Func<int, ulong> sizeOf, int windows = Windows)
    {
        ChallengeSettings settings = new(Shards, TestLedger.DayMs) { BytesPerSecond = (ulong)(HardDisk.BytesPerSecond / nodesPerDisk) };
        ChallengeBudget budget = new(new ChallengeSchedule(settings, EpochStartMs: 0), weight);
        return budget.Fit(round, Enumerable.Range(0, windows).Select(window => new[] { sizeOf(window) }));
    }

    private async Task<DiskUsage> ReadAsync(BlobId blob, ShardIndex[] shards)
    {
        ChallengeQuestion question = _node.Ask(default, blob);
        _disk.Reset();
        NodeAnswers answers = await _node.Answerer.AnswerAsync(question, shards, _ => false, readsWholeSlivers: true, Test);
        Assert.Equal(shards.Length, answers.Shards.Length);
        return _disk.Usage;
    }

    /// <summary>Stores zero-filled slivers the way a busy node receives them, in bundles interleaved with other uploads.</summary>
    private async Task<BlobId> StoreAsync(ulong size, int weight, int bundleBytes, EncodingType type = EncodingType.RS2)
    {
        RedStuffParameters encoding = _node.Parameters;
        BlobId blob = Make.Blob(++_blobs, size);
        byte[] zeros = new byte[LengthOf(Axis.Primary)], other = new byte[100_000];
        int symbolSize = encoding.SymbolSize((long)size, type);
        // A column is parsed when it is read, so it needs a valid header and trailer.
        if (type == EncodingType.Compact)
            zeros = new Sliver(Axis.Primary, default, symbolSize, zeros.AsMemory(0, Sliver.DataLength(zeros.Length))).ToBytes();
        List<SliverPayload> bundle = [];
        foreach (ShardIndex shard in ShardsOf(weight).OrderBy(shard => encoding.PairOf(shard, blob).Value))
        {
            foreach (Axis axis in type.Axes())
            {
                if (bundle.Count > 0 && bundle.Sum(static sliver => sliver.Bcs.Length) + LengthOf(axis) > bundleBytes)
                    await SendAsync();
                bundle.Add(new SliverPayload(shard, axis, zeros.AsMemory(0, LengthOf(axis))));
            }
        }

        await SendAsync();
        await _node.Store.FlushAsync(Test);
        return blob;

        int LengthOf(Axis axis) => Sliver.BcsLength(encoding.SliverLength(axis, (long)size, type));

        async Task SendAsync()
        {
            await _node.Store.PutSliversAsync(blob, default, bundle, Test);
            await _node.Store.PutMetadataAsync(Make.Blob(++_blobs, 1), other, Test);
            bundle.Clear();
        }
    }
}
