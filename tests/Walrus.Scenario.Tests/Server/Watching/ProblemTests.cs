using System.Diagnostics.Metrics;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Client.Health;
using Walrus.Core.Messages;
using Walrus.Hosting.Health;
using Walrus.Hosting.Parts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Server;
using Walrus.Node.Healing;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Devices;
using Walrus.Storage.Events;
using Walrus.Storage.Journals;
using Walrus.Support.Stores;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Server.Watching;

/// <summary>Tests that a process reports when it is partitioned, behind the ledger, out of funds or out of space.</summary>
public sealed class ProblemTests : IAsyncLifetime
{
    private WalrusNetwork _network = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private IServiceProvider Services => _network.Services(0);

    public async ValueTask InitializeAsync() => _network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 12 });

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task Unreachable_nodes_make_a_process_unhealthy_only_if_it_is_a_gateway_that_cannot_read()
    {
        (HealthRegistry Board, NetworkProblems Problems) gateway = Observe("gateway"), node = Observe("node");
        string[] expected = [" | ", "nodes_down | ", "no_quorum nodes_down | no_quorum", "cut_off nodes_down | no_quorum"];
        foreach ((int stopped, string problems) in expected.Index())
        {
            if (stopped > 0)
                await _network.Nodes[stopped - 1].StopAsync();
            await Task.WhenAll(
                gateway.Problems.ProbeAsync(skipsGrace: false, Cancel), node.Problems.ProbeAsync(skipsGrace: false, Cancel));
            Assert.Equal(problems, $"{NamesOn(gateway.Board)} | {NamesOn(node.Board)}");
        }

        ActiveProblem cutOff = Assert.Single(gateway.Board.Check(), static active => active.Problem.Kind.Stops != ListenerRoles.None);
        Assert.Equal(ListenerRoles.Gateway | ListenerRoles.S3, cutOff.Problem.Kind.Stops);
        Assert.Contains("reaches only 3 of 12 shards", cutOff.Reason, StringComparison.Ordinal);
        Assert.Contains("node-1 at http://node-1.test", cutOff.Reason, StringComparison.Ordinal);

        await Task.WhenAll(_network.Nodes.Select(static stopped => stopped.StartAsync()));
        await gateway.Problems.ProbeAsync(skipsGrace: false, Cancel);
        Assert.Empty(gateway.Board.Check());
    }

    [Fact]
    public async Task A_node_counts_as_down_if_another_node_responds_at_its_url()
    {
        (HealthRegistry registry, NetworkProblems problems) = Observe("gateway");
        WalrusTestNode node = _network.Nodes[0];
        NodeProfile wrong = new(node.Name, "http://node-1.test", default, NodeMetadata.Empty);
        await node.SubmitAsync(new ChangeNodeProfile(node.Id, wrong));
        await problems.ProbeAsync(skipsGrace: false, Cancel);
        Assert.Contains("another node responds at its URL", Assert.Single(registry.Check()).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_ledger_that_lags_the_clock_is_reported_with_its_overdue_epoch_and_shards()
    {
        NetworkClock later = new(TimeProvider.System, Services.GetRequiredService<NetworkClock>().GetUtcNow().AddDays(1));
        (HealthRegistry registry, NetworkProblems problems) = Observe("node", later);
        await problems.StartAsync(Cancel);
        await Until("the epoch is overdue", () => NamesOn(registry) == "epoch_overdue ledger_behind", () => NamesOn(registry));

        await Task.WhenAll(_network.Nodes.Skip(1).Select(static node => node.StopAsync()));
        using CancellationTokenSource seen = new();
        Task advancing = _network.Clock.AdvanceEpochsAsync(1, seen.Token);
        await Until("the shards are overdue", () => NamesOn(registry) == "ledger_behind shards_overdue", () => NamesOn(registry));
        string late = Assert.Single(registry.Check(), static active => active.Problem.Name == "shards_overdue").Reason;
        Assert.Contains("node-3", late, StringComparison.Ordinal);
        await seen.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => advancing);
        await problems.StopAsync(Cancel);
    }

    [Fact]
    public async Task A_missed_challenge_is_reported_until_the_next_one_is_held()
    {
        await _network.Client.StoreAsync(new byte[1000], epochs: 9);
        LocalNode[] silent = [.. Services.GetRequiredService<LocalNodes>().All.Take(2)];
        Array.ForEach(silent, static node => node.Conduct = ChallengeConduct.StaysSilent);
        await _network.Clock.AdvanceAsync(TimeSpan.FromMinutes(59), Cancel);
        Assert.Matches("^Degraded\nchallenge_missed: The storage challenge of epoch 1 was not held[^\n]*$", await QueryAsync());

        Array.ForEach(silent, static node => node.Conduct = default);
        await _network.Clock.AdvanceEpochsAsync(1, Cancel);
        Assert.Contains("challenge of epoch 1 was not held", await QueryAsync(), StringComparison.Ordinal);
        await _network.Clock.AdvanceAsync(TimeSpan.FromMinutes(59), Cancel);
        Assert.Equal("Healthy", await QueryAsync());
    }

    [Fact]
    public async Task A_gateway_warns_before_capacity_and_money_run_out()
    {
        Assert.Equal("Healthy", await QueryAsync());
        await _network.Client.StoreAsync(new byte[1000], epochs: 9);
        ulong each = _network.Ledger.Read(static machine => machine.UsedCapacity) / 4;
        await Task.WhenAll(_network.Nodes.Select(node => node.VoteAsync(new NodeVotes(100, 2000, 0, each + each / 20))));
        await _network.Clock.AdvanceEpochsAsync(1, Cancel);
        Assert.Contains("\ncapacity_low: ", await QueryAsync(), StringComparison.Ordinal);

        var address = Services.GetRequiredService<ProcessAccount>().Account.Address;
        ulong balance = _network.Ledger.Read(machine => machine.FindAccount(address)!.Balance);
        await Services.GetRequiredService<AccountSubmitters>().Operator
            .SubmitAsync(new TransactionBuilder().Add(new TransferWal(_network.Holder.Address, balance - 1_000_000)), Cancel);
        Assert.Matches($"^Degraded\ngateway_funds: .* only 1,000,000 FROST .* --to {address}", await QueryAsync());
        Assert.Equal("capacity_low gateway_funds", await FindProblemsAsync(behind: TimeSpan.Zero));
        Assert.Equal("", await FindProblemsAsync(behind: TimeSpan.FromMinutes(5)));
        await _network.Holder.PayAsync(address, 1_000_000_000);
        Assert.DoesNotContain("gateway_funds", await QueryAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_scrub_finds_journal_corruption_while_the_ledger_runs()
    {
        using TemporaryFolder folder = new();
        await using LocalLedgerJournal journal = new(folder.Path);
        await journal.AppendAsync(await journal.AcquireWriterAsync(Cancel), [new byte[5000], new byte[10]], Cancel);
        string segment = Assert.Single(Directory.GetFiles(folder.Path, "*.journal"));
        using (var file = File.OpenHandle(segment, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
            RandomAccess.Write(file, [1], fileOffset: 2500);

        HealthRegistry registry = CreateBoard();
        LedgerScrub scrub = new(
            journal, _network.Ledger, new ScrubPlan(1 << 30), TimeProvider.System, registry, NullLogger<LedgerScrub>.Instance);
        await scrub.StepAsync(Cancel);
        Assert.Equal("journal_damaged", NamesOn(registry));
        Assert.Contains(segment, Assert.Single(registry.Check()).Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "")]
    [InlineData(2, "journal_damaged")]
    public async Task The_scrub_takes_a_repeated_read_error_for_damage(int errors, string problem)
    {
        using TemporaryFolder folder = new();
        int left = 0;
        await using LocalLedgerJournal journal = new(new FaultyDevice(
            new LocalDevice(folder.Path),
            call => call.Kind == DeviceOperationKind.Read && left-- > 0 ? new DeviceFault(DeviceFaultKind.Error) : default));
        await journal.AppendAsync(await journal.AcquireWriterAsync(Cancel), [new byte[5000]], Cancel);
        HealthRegistry registry = CreateBoard();
        left = errors;

        await new LedgerScrub(
            journal, _network.Ledger, new ScrubPlan(1 << 30), TimeProvider.System, registry, NullLogger<LedgerScrub>.Instance)
            .StepAsync(Cancel);

        Assert.Equal(problem, NamesOn(registry));
    }

    [Fact]
    public async Task A_restart_does_not_scrub_the_journal_before_the_next_scrub_is_due()
    {
        using TemporaryFolder folder = new();
        await using LocalLedgerJournal journal = new(folder.Path);
        await journal.AppendAsync(await journal.AcquireWriterAsync(Cancel), [new byte[5000]], Cancel);
        MemoryLedgerBookmark note = new();
        HealthRegistry registry = CreateBoard();
        await StartScrubAsync(hours: 0);
        File.Delete(Assert.Single(Directory.GetFiles(folder.Path, "*.journal")));
        await StartScrubAsync(hours: 23);
        Assert.Empty(registry.Check());
        await StartScrubAsync(hours: 25);
        Assert.Equal("journal_damaged", NamesOn(registry));

        Task StartScrubAsync(int hours) => new LedgerScrub(
            journal, _network.Ledger, new ScrubPlan(1 << 30), new ShiftedClock(TimeSpan.FromHours(hours)), registry,
            NullLogger<LedgerScrub>.Instance, note).StepAsync(Cancel);
    }

    [Fact]
    public async Task The_first_start_after_an_upgrade_scrubs_the_journal_although_an_earlier_release_has_just_done_so()
    {
        using TemporaryFolder folder = new();
        await using LocalLedgerJournal journal = new(folder.Path);
        await journal.AppendAsync(await journal.AcquireWriterAsync(Cancel), [new byte[5000]], Cancel);
        File.Delete(Assert.Single(Directory.GetFiles(folder.Path, "*.journal")));
        MemoryLedgerBookmark note = new();
        byte[] endedNow = [.. new byte[8], .. BitConverter.GetBytes(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds())];
        await note.WriteAsync(endedNow, Cancel);
        HealthRegistry registry = CreateBoard();

        await new LedgerScrub(
            journal, _network.Ledger, new ScrubPlan(1 << 30), TimeProvider.System, registry, NullLogger<LedgerScrub>.Instance, note)
            .StepAsync(Cancel);

        Assert.Equal("journal_damaged", NamesOn(registry));
    }

    [Fact]
    public async Task A_process_that_cannot_write_its_events_reports_it_and_still_follows_the_ledger()
    {
        NetworkClock clock = new(TimeProvider.System, Services.GetRequiredService<NetworkClock>().GetUtcNow());
        LedgerFounding founding = new(_network.LedgerGenesis, new BlsAggregateVerifier());
        using LedgerReplica replica = new(_network.Journal, founding, clock, events: DispatchProxy.Create<ILedgerEventLog, FullDisk>());
        HealthRegistry registry = CreateBoard();
        NetworkProblems problems = ActivatorUtilities.CreateInstance<NetworkProblems>(Services, registry, replica);
        await Task.WhenAll(replica.StartAsync(Cancel), problems.StartAsync(Cancel));
        await Until("the history is reported as failing", () => NamesOn(registry) == "ledger_history", () => NamesOn(registry));
        Assert.Contains(registry.Check(), static active => active.Reason.Contains("written: No space left.", StringComparison.Ordinal));

        await _network.Holder.PayAsync(_network.Holder.Address, 1);
        await replica.WaitForPositionAsync(_network.Ledger.Position, Cancel).WaitAsync(TimeSpan.FromMinutes(1), Cancel);
        await Task.WhenAll(problems.StopAsync(Cancel), replica.StopAsync(Cancel));
    }

    private static string NamesOn(HealthRegistry registry) =>
        string.Join(' ', registry.Check().Select(static active => active.Problem.Name).Order());

    private Task<string> QueryAsync() => _network.Gateway.GetStringAsync(new Uri("/health", UriKind.Relative), Cancel);

    /// <summary>Returns the problems that a gateway reports when its newest block lags the network's by the given time.</summary>
    private async Task<string> FindProblemsAsync(TimeSpan behind)
    {
        HealthRegistry registry = CreateBoard();
        NetworkClock clock = new(TimeProvider.System, Services.GetRequiredService<NetworkClock>().GetUtcNow() + behind);
        ProcessParts parts = Services.GetRequiredService<ProcessParts>() with { Clock = clock, Nodes = [], S3 = null };
        await ActivatorUtilities.CreateInstance<ProcessProblems>(Services, registry, clock, parts).StartAsync(Cancel);
        return NamesOn(registry);
    }

    private HealthRegistry CreateBoard() =>
        new(new HurriedTime(), Services.GetRequiredService<IMeterFactory>(), NullLogger<HealthRegistry>.Instance);

    /// <summary>Monitors the network as a process that has this role and hosts no nodes.</summary>
    private (HealthRegistry, NetworkProblems) Observe(string role, NetworkClock? clock = null)
    {
        HealthRegistry registry = CreateBoard();
        ProcessIdentity identity = Services.GetRequiredService<ProcessIdentity>() with { Roles = [role] };
        return (registry, ActivatorUtilities.CreateInstance<NetworkProblems>(
            Services, registry, identity, new LocalNodes([]), clock ?? Services.GetRequiredService<NetworkClock>()));
    }

    /// <summary>A store whose every call fails.</summary>
    public class FullDisk : DispatchProxy
    {
        protected override object Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod?.Name == "get_Next" ? 0UL : throw new IOException("No space left.");
    }

    /// <summary>A clock that makes every grace period expire immediately.</summary>
    internal sealed class HurriedTime : TimeProvider
    {
        private long _hours;

        public override long GetTimestamp() => Interlocked.Increment(ref _hours) * 3600 * TimestampFrequency;
    }
}
