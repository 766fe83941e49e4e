using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Node.Support;
using Walrus.Node.Expiry;
using Walrus.Node.Healing;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Scenario.Tests.Node.Support;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Lifecycle;

/// <summary>
/// Tests that an idle node's work does not grow with its data. Audits and scrubs are rate-limited, and finish before measuring starts.
/// </summary>
public sealed class RestingCostTests
{
    private const int Negligible = 10;

    private static readonly WalrusNetworkOptions OneNode = new() { Nodes = 1, Shards = 4, Scrub = ScrubPlan.Default };

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private sealed record Cost(string Subject, long StoreOperations, long LedgerLookups);

    [Fact]
    public Task Holding_ten_times_as_many_blobs_at_most_doubles_a_nodes_background_work() => CompareAsync(blobs: 300, idleSeconds: 2);

    [Fact, Suite(Suite.Scale)]
    public Task Growing_from_20000_to_200000_blobs_at_most_doubles_background_work() => CompareAsync(blobs: 20_000, idleSeconds: 60);

    [Fact]
    public async Task Uploads_are_confirmed_while_expiring_blobs_are_renewed_and_deleted()
    {
        await using RestingNetwork resting = await RestingNetwork.StartAsync(OneNode);
        TaskCompletionSource gate = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await resting.RestartAsync(
            wrap: store => new WatchedStore(store) { BeforeDelete = () => IsHalfDone() ? gate.Task : Task.CompletedTask });
        var blobs = await resting.FillAsync(1000, epochs: 1);
        foreach (var renewed in blobs[..500].Chunk(TransactionLimits.MaxCommands))
            await resting.Network.Holder.SubmitAsync(renewed.Select(static blob => new ExtendBlob(blob.Object, 5)));

        try
        {
            await resting.Network.Clock.AdvanceEpochsAsync(1, Test);
            await Until("half of the deletions are done", IsHalfDone);
            Assert.NotNull((await resting.Grain.ConfirmAsync(blobs[0].Blob, blobs[0].Object)).Signature);
            Assert.Equal(750, resting.Store.GetStatistics().Blobs);
        }
        finally
        {
            gate.SetResult();
        }

        await Until("the job has done the rest", () => resting.Store.GetStatistics().Blobs == 500 && !resting.Maintenance.HasMore);
        Assert.All(blobs[..500], blob => Assert.Equal(7u, resting.Store.FindEnd(blob.Blob)!.Value.Value));

        bool IsHalfDone() => resting.Store.GetStatistics().Blobs == 750;
    }

    private static async Task CompareAsync(int blobs, int idleSeconds)
    {
        Cost[][] costs = await Task.WhenAll(MeasureAsync(blobs, idleSeconds), MeasureAsync(10 * blobs, idleSeconds));
        foreach ((Cost small, Cost large) in costs[0].Zip(costs[1]))
        {
            TestContext.Current.TestOutputHelper!.WriteLine($"{blobs} blobs: {small}; ten times as many: {large}");
            Assert.InRange(large.StoreOperations, 0, 2 * Math.Max(small.StoreOperations, Negligible));
            Assert.InRange(large.LedgerLookups, 0, 2 * Math.Max(small.LedgerLookups, Negligible));
        }
    }

    private static async Task<Cost[]> MeasureAsync(int blobs, int idleSeconds)
    {
        await using RestingNetwork resting = await RestingNetwork.StartAsync(OneNode);
        WalrusNetwork network = resting.Network;
        await Until("the empty store is scrubbed", () => resting.Get<NodeScrubs>().Of(resting.Node).State.Ended is not null);
        await resting.FillAsync(blobs, epochs: 10);
        await resting.Maintenance.RecheckAsync();
        await resting.SettleAsync();

        await resting.RestartAsync();
        await resting.SettleAsync();
        Cost start = Read("a start");

        JobRunner clock = resting.Get<JobRegistry>().RunnerOf<AuditJob>();
        long until = clock.Status.Steps + idleSeconds;
        await Until("the node has idled", () => clock.Status.Steps >= until, limit: TimeSpan.FromMinutes(3));
        await resting.Grain.ReportAsync();
        Cost idle = Since(start, $"{idleSeconds} idle seconds");

        // Finish the storage challenge before measuring the epoch change, because the challenge also reads from the store.
        ulong challengeEndMs = network.Ledger.Read(static machine => machine.ChallengeSchedule)!.EndMs;
        await network.Clock.AdvanceAsync(DateTimeOffset.FromUnixTimeMilliseconds((long)challengeEndMs) - network.Clock.Read().Now, Test);
        Cost before = Read("");
        await network.Clock.AdvanceEpochsAsync(1, Test);
        await resting.SettleAsync();
        return [start, idle, Since(before, "an epoch change")];

        Cost Read(string subject) => new(subject, resting.StoreOperations, network.Ledger.Read(static machine => machine.BlobLookups));

        Cost Since(Cost earlier, string subject)
        {
            Cost now = Read(subject);
            return new Cost(subject, now.StoreOperations - earlier.StoreOperations, now.LedgerLookups - earlier.LedgerLookups);
        }
    }
}
