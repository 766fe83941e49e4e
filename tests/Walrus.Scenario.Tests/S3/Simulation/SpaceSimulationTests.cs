using System.Collections.Concurrent;
using System.Diagnostics;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.S3.Simulation;

[LinuxOnly]
public sealed class SpaceSimulationTests
{
    // These seeds cover three cases: objects are deleted on a full server, locks are lost when the ledger is restored, and the database is
    // lost after a rewrite. Choose new seeds whenever Planner changes.
    [Theory]
    [InlineData(3807)]
    [InlineData(617)]
    [InlineData(2182)]
    public async Task Deleting_makes_room_and_restores_keep_their_promises(int seed) =>
        TestContext.Current.TestOutputHelper!.WriteLine(await SpaceSimulation.RunAsync(seed));

    [Fact]
    public async Task Rewinds_match_the_model_and_undo_each_other() =>
        TestContext.Current.TestOutputHelper!.WriteLine(await RewindSimulation.RunAsync(seed: 1));
}

/// <summary>
/// Runs the simulation with random seeds. To repeat a run, set <c>WALRUS_TEST_SEED</c> to its seed and run
/// <see cref="Configured_seed_passes"/>.
/// </summary>
[Suite(Suite.Space), Needs(Tool.Postgres)]
public sealed class SpaceSimulationCampaign(PostgresServer postgres)
{
    private static readonly TimeSpan Duration = TimeSpan.FromMinutes(20);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Configured_seed_passes(bool onPostgres) =>
        TestContext.Current.TestOutputHelper!.WriteLine(await RunAsync(TestSeed.Value, onPostgres));

    // The first seed locks balanced objects, and restores an older ledger twice. In the second, locks compete for room with files that wait
    // in the database. The third restores the names after the ledger.
    [Theory]
    [InlineData(942964625, false)]
    [InlineData(942964635, false)]
    [InlineData(338604478, true)]
    public async Task Seeds_that_have_found_a_fault_pass(int seed, bool onPostgres) =>
        TestContext.Current.TestOutputHelper!.WriteLine(await SpaceSimulation.RunAsync(seed, await CreateDatabaseAsync(onPostgres)));

    [Fact]
    public async Task New_seeds_pass_on_both_databases_for_twenty_minutes()
    {
        ConcurrentQueue<string> failures = [];
        await Task.WhenAll(RunSeedsAsync(onPostgres: false, failures), RunSeedsAsync(onPostgres: true, failures));
        Assert.True(failures.IsEmpty, string.Join("\n\n", failures));
    }

    private async Task RunSeedsAsync(bool onPostgres, ConcurrentQueue<string> failures)
    {
        long start = Stopwatch.GetTimestamp();
        string database = onPostgres ? "PostgreSQL" : "SQLite";
        int first = Random.Shared.Next(1 << 30), seed = first;
        for (; Stopwatch.GetElapsedTime(start) < Duration; seed++)
        {
            Exception? failure = await Record.ExceptionAsync(() => RunAsync(seed, onPostgres));
            TestContext.Current.SendDiagnosticMessage(failure?.Message ?? $"Seed {seed} has passed on {database}.");
            if (failure is not null)
                failures.Enqueue(failure.Message);
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"{database}: {seed - first} seeds from {first} on");
    }

    private async Task<string> RunAsync(int seed, bool onPostgres) =>
        $"{await SpaceSimulation.RunAsync(seed, await CreateDatabaseAsync(onPostgres))}\n"
        + await RewindSimulation.RunAsync(seed, await CreateDatabaseAsync(onPostgres));

    private async Task<string?> CreateDatabaseAsync(bool onPostgres) =>
        onPostgres ? await postgres.CreateDatabaseAsync($"space_{Guid.NewGuid():N}") : null;
}
