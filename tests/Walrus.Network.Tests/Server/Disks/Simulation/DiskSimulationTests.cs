using System.Collections.Concurrent;
using System.Diagnostics;

namespace Walrus.Server.Tests.Disks.Simulation;

[LinuxOnly]
public sealed class DiskSimulationTests
{
    [Theory]
    [InlineData(1, Accident.AllBlank, Accident.OlderCopy, Accident.Outage)]
    [InlineData(2, Accident.Backup, Accident.ReadOnly, Accident.Backup, Accident.Time)]
    [InlineData(3, Accident.Unplug, Accident.Swap, Accident.Blank)]
    public Task Failures_lose_no_data_and_the_status_stays_accurate(int seed, params Accident[] accidents) =>
        DiskSimulation.RunAsync(seed, accidents);

    [Theory]
    [Suite(Suite.Compact)]
    [InlineData(4, Accident.Kill, Accident.Blank, Accident.Outage, Accident.ToleratedLoss)]
    [InlineData(5, Accident.Backup, Accident.Unplug, Accident.Full, Accident.Swap)]
    [InlineData(6, Accident.Hang, Accident.OlderCopy, Accident.AllBlank, Accident.Clone)]
    [InlineData(7, Accident.Errors, Accident.Replace, Accident.ReadOnly, Accident.AllOlder)]
    public Task Failures_during_conversions_lose_no_data_in_either_encoding(int seed, params Accident[] accidents) =>
        DiskSimulation.RunAsync(
            seed, [.. accidents.SelectMany(static accident => new[] { Accident.Convert, accident }), Accident.Time, Accident.TotalLoss]);
}

/// <summary>
/// Runs random failure scenarios. To repeat a seed, set <c>WALRUS_TEST_SEED</c> and run <see cref="Configured_seed_passes"/>.
/// </summary>
[Suite(Suite.Disks)]
public sealed class DiskSimulationCampaign
{
    private const int AccidentsPerSeed = 8;

    // Simulations can run concurrently, because they spend most of their time waiting for timers.
    private const int Concurrency = 3;

    private static readonly TimeSpan Duration = TimeSpan.FromMinutes(20);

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

        TestContext.Current.TestOutputHelper!.WriteLine($"{runs} seeds from {first} on, with {AccidentsPerSeed} accidents each");
        Assert.True(failures.IsEmpty, string.Join("\n\n", failures));
    }

    private static Task RunAsync(int seed)
    {
        Accident[] survivable = [.. Enum.GetValues<Accident>().Except([Accident.TotalLoss])];
        return DiskSimulation.RunAsync(seed, [.. new Random(~seed).GetItems(survivable, AccidentsPerSeed), Accident.TotalLoss]);
    }
}
