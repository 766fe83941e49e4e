using System.Collections.Concurrent;
using System.Diagnostics;

namespace Walrus.Scenario.Tests.Server.Disks.Simulation;

[LinuxOnly]
public sealed class DiskSimulationTests
{
    [Theory]
    [InlineData(1, Accident.AllBlank, Accident.OlderCopy, Accident.Outage)]
    [InlineData(6, Accident.Convert, Accident.BadSectors)]
    [InlineData(21, Accident.Convert, Accident.DataFolderLost, Accident.OldDataFolderReturns)]
    [InlineData(26, Accident.DataFolderDeleted, Accident.DatabaseWentBack)]
    [InlineData(13, Accident.Convert, Accident.Crowding, Accident.DeadForDays)]
    public Task Failures_lose_no_data_and_the_server_recovers(int seed, params Accident[] accidents) =>
        DiskSimulation.RunAsync(seed, new Layout(Nodes: 4, Disks: 4), accidents);

    [Theory]
    [Suite(Suite.Disks)]
    [InlineData(2, Accident.SlowDisk)]
    [InlineData(3, Accident.SlowDisk)]
    [InlineData(1, Accident.Stream)]
    [InlineData(2, Accident.Stream)]
    [InlineData(1, Accident.DiskReturns)]
    [InlineData(2, Accident.ClockLeaps)]
    [InlineData(8, Accident.ClockLeaps)]
    public Task A_power_failure_loses_nothing_that_the_status_has_promised(int seed, Accident accident) =>
        DiskSimulation.RunAsync(seed, new Layout(Nodes: 4, Disks: 4), [accident]);

    [Theory]
    [Suite(Suite.Disks)]
    [InlineData(1, Accident.Pruning, Accident.Pruning)]
    [InlineData(3, Accident.Pruning, Accident.Blank, Accident.Pruning)]
    [InlineData(4, Accident.Pruning, Accident.Backup, Accident.Kill, Accident.Backup)]
    public Task A_power_failure_during_a_pruning_and_damaged_snapshots_lose_nothing(int seed, params Accident[] accidents) =>
        DiskSimulation.RunAsync(seed, new Layout(Nodes: 4, Disks: 4), accidents);

    [Theory]
    [Suite(Suite.Disks)]
    [InlineData(2, 4, 4, Accident.Backup, Accident.ReadOnly, Accident.Backup, Accident.Time)]
    [InlineData(3, 4, 4, Accident.Unplug, Accident.Swap, Accident.Blank)]
    [InlineData(8, 5, 5, Accident.Convert, Accident.DeadForDays)]
    [InlineData(9, 4, 6, Accident.Convert, Accident.Crowding, Accident.DeadForDays)]
    [InlineData(11, 4, 4, Accident.Convert, Accident.BadSectors)]
    [InlineData(11, 4, 4, Accident.Time, Accident.Swap, Accident.Backup, Accident.Full, Accident.Full, Accident.Backup)]
    [InlineData(15, 4, 4, Accident.Convert, Accident.Crowding, Accident.DeadForWeeks, Accident.Time)]
    [InlineData(31, 10, 5, Accident.Convert, Accident.Crowding, Accident.DeadForWeeks)]
    [InlineData(631853271, 10, 5, Accident.Blank, Accident.Convert, Accident.BadSectors, Accident.BadSectors)]
    [InlineData(
        926914535, 4, 2,
        Accident.OlderCopy, Accident.AllBlank, Accident.Blank, Accident.Full, Accident.OlderCopy, Accident.BadSectors, Accident.BadSectors)]
    [InlineData(
        1043475326, 4, 4, Accident.Time, Accident.Backup, Accident.Swap, Accident.Full, Accident.Full, Accident.Backup, Accident.Time)]
    public Task Servers_of_several_layouts_recover(int seed, int nodes, int disks, params Accident[] accidents) =>
        DiskSimulation.RunAsync(seed, new Layout(nodes, disks), accidents);

    [Theory]
    [Suite(Suite.Disks)]
    [InlineData(22, 4, 6, Accident.Time, Accident.DataFolderLost, Accident.Replace, Accident.OldDataFolderReturns)]
    [InlineData(23, 4, 2, Accident.Backup, Accident.OldDataFolderReturns, Accident.Backup, Accident.DataFolderLost)]
    [InlineData(24, 5, 5, Accident.Hang, Accident.Kill, Accident.DataFolderLost, Accident.Full, Accident.DataFolderLost)]
    [InlineData(25, 4, 4, Accident.ReadOnly, Accident.Convert, Accident.Crowding, Accident.DataFolderLost)]
    [InlineData(27, 4, 6, Accident.Convert, Accident.DatabaseWentBack, Accident.Time, Accident.DataFolderDeleted)]
    public Task A_lost_data_folder_is_rebuilt_between_other_failures(int seed, int nodes, int disks, params Accident[] accidents) =>
        DiskSimulation.RunAsync(seed, new Layout(nodes, disks), accidents);

    [Theory]
    [Suite(Suite.Compact)]
    [InlineData(4, 6, Accident.Kill, Accident.Blank, Accident.Outage, Accident.ToleratedLoss)]
    [InlineData(5, 4, Accident.Backup, Accident.Unplug, Accident.Full, Accident.Swap)]
    [InlineData(6, 4, Accident.Hang, Accident.OlderCopy, Accident.AllBlank, Accident.Clone)]
    [InlineData(7, 4, Accident.Errors, Accident.Replace, Accident.ReadOnly, Accident.AllOlder)]
    public Task Failures_during_conversions_lose_no_data_in_any_encoding(int seed, int disks, params Accident[] accidents) =>
        DiskSimulation.RunAsync(
            seed,
            new Layout(Nodes: 4, disks),
            [.. accidents.SelectMany(static accident => new[] { Accident.Convert, accident }), Accident.Time, Accident.TotalLoss]);
}

/// <summary>
/// Runs random failure scenarios. To repeat a seed, set <c>WALRUS_TEST_SEED</c> and run <see cref="Configured_seed_passes"/>.
/// </summary>
[Suite(Suite.Disks)]
public sealed class DiskSimulationCampaign
{
    // Simulations can run concurrently, because they spend most of their time waiting for timers.
    private const int Concurrency = 3;

    private static readonly TimeSpan Duration = TimeSpan.FromMinutes(20);

    // With five nodes or more, the shards of a dead disk move to the other disks if those disks have enough space.
    private static readonly Layout[] Layouts = [new(4, 4), new(4, 4), new(4, 2), new(4, 6), new(5, 5), new(10, 5)];

    [Fact]
    public Task Configured_seed_passes() => RunAsync(TestSeed.Value);

    [Fact]
    public async Task Simulation_passes_with_new_seeds_for_twenty_minutes()
    {
        long start = Stopwatch.GetTimestamp();
        int first = Random.Shared.Next(1 << 30), runs = 0;
        IEnumerable<int> seeds = Enumerable.Range(first, 100_000).TakeWhile(_ => Stopwatch.GetElapsedTime(start) < Duration);
        ConcurrentQueue<string> failures = [];
        await Parallel.ForEachAsync(seeds, new ParallelOptions { MaxDegreeOfParallelism = Concurrency }, async (seed, _) =>
        {
            Exception? failure = await Record.ExceptionAsync(() => RunAsync(seed));
            TestContext.Current.SendDiagnosticMessage(failure?.Message ?? $"Seed {seed} has passed.");
            Interlocked.Increment(ref runs);
            if (failure is not null)
                failures.Enqueue(failure.Message);
        });

        TestContext.Current.TestOutputHelper!.WriteLine($"{runs} seeds from {first} on");
        Assert.True(failures.IsEmpty, string.Join("\n\n", failures));
    }

    /// <summary>
    /// Runs one simulation with eight random accidents. For half of the seeds, it ends with a dead disk on a nearly full server.
    /// </summary>
    private static Task<string> RunAsync(int seed)
    {
        Random random = new(~seed);
        Layout layout = random.GetItems(Layouts, 1)[0];
        Accident[] choices = [.. Enum.GetValues<Accident>().Where(static accident => accident < Accident.Convert)];
        List<Accident> accidents = [.. random.GetItems(choices, 8)];
        if (random.Next(2) == 0)
        {
            accidents[^random.Next(1, 3)] = random.Next(2) == 0 ? Accident.DeadForDays : Accident.DeadForWeeks;

            // Let two epochs pass before filling the server, so that nodes delete their old shards and measure their capacity again. The
            // capacity may be wrong after the Kill scenario, which runs the server without the simulated disks.
            accidents.InsertRange(accidents.Count - 2, [Accident.Time, Accident.Time, Accident.Crowding]);

            // Give every node the same number of shards. Otherwise, rounding could move a dead node's extra shard to a node that has no
            // space for it. KeptShardsTests pins that fault.
            layout = layout with { Shards = layout.Nodes == 4 ? 12 : layout.Shards };
        }

        // Skip conversions if the layout has only two disks. S3 stores no compact blobs there, because losing one disk would destroy them.
        for (int conversions = layout.WriteMargin > 0 ? random.Next(3) : 0; conversions > 0; conversions--)
            accidents.Insert(random.Next(accidents.Count), Accident.Convert);
        return DiskSimulation.RunAsync(seed, layout, [.. accidents, Accident.TotalLoss]);
    }
}
