using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Client.StorageNodes;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;
using Walrus.Ledger.Founding;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Runtime.Operations;

/// <summary>Tests which timestamps are written to the ledger when the clock jumps, and how the jump is reported.</summary>
public sealed class ClockWatchTests : IAsyncDisposable
{
    private static readonly DateTimeOffset Begin = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly LeapingMachine _machine = new(Begin);
    private readonly MemoryLedgerJournal _journal = new();
    private readonly LedgerFounding _founding = new(SmallNetwork.Found(new KeyRing(folder: null, seed: 31)), new BlsAggregateVerifier());

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _journal.DisposeAsync();

    [Theory]
    [MemberData(nameof(GuardedClockTests.Leaps), MemberType = typeof(GuardedClockTests))]
    public async Task Ledger_uses_the_steady_clock_after_the_wall_clock_jumps(double hours)
    {
        await using Process process = await StartAsync();
        _machine.Off = TimeSpan.FromHours(hours);
        await process.WatchAsync(10);
        Assert.Equal(_machine.Now, await process.MakeBlockAsync(), Second);
        Assert.StartsWith("The clock of this machine has jumped", process.Watch.Trouble, StringComparison.Ordinal);
        _machine.Off = TimeSpan.Zero;
        await process.WatchAsync(1);
        Assert.Null(process.Watch.Trouble);
        Assert.Equal(_machine.Now, await process.MakeBlockAsync(), Second);
    }

    [Fact]
    public async Task Clock_that_is_briefly_a_day_ahead_at_startup_does_not_affect_block_timestamps()
    {
        await using (Process before = await StartAsync())
            await before.MakeBlockAsync();
        _machine.Off = Day;
        await using Process process = await StartAsync();
        await process.WatchAsync(30);
        Assert.Equal(_machine.Now, await process.MakeBlockAsync(), Second);
        _machine.Off = TimeSpan.Zero;
        await process.WatchAsync(90);
        Assert.Equal(_machine.Now, await process.MakeBlockAsync(), Second);
        Assert.Null(process.Watch.Trouble);
    }

    [Fact]
    public async Task Clock_is_trusted_after_a_day_of_downtime_once_it_is_stable_for_a_minute()
    {
        await using (Process before = await StartAsync())
            await before.MakeBlockAsync();
        DateTimeOffset evening = _machine.Now;
        _machine.Pass(Day);
        await using Process process = await StartAsync();
        Assert.Equal(evening, await process.MakeBlockAsync(), Second);
        await process.WatchAsync(62);
        Assert.Equal(_machine.Now, await process.MakeBlockAsync(), Second);
        Assert.Null(process.Watch.Trouble);
    }

    [Fact]
    public async Task Clock_that_other_storage_nodes_contradict_is_not_trusted()
    {
        await using (Process before = await StartAsync())
            await before.MakeBlockAsync();
        _machine.Off = Day;
        await using Process process = await StartAsync(others: () => _machine.Now);
        await process.WatchAsync(200);
        Assert.Equal(_machine.Now, await process.MakeBlockAsync(), Second);
        Assert.StartsWith(
            "The clock of this machine is 24 hours ahead of the clocks of other storage nodes",
            process.Watch.Trouble, StringComparison.Ordinal);
        // Compared with the steady clock, the correction is just another jump.
        _machine.Off = TimeSpan.Zero;
        await process.WatchAsync(62);
        Assert.Null(process.Watch.Trouble);
        Assert.Equal(_machine.Now, await process.MakeBlockAsync(), Second);
    }

    [Fact]
    public async Task Ledger_ahead_of_the_clock_is_reported_and_the_clock_can_catch_up()
    {
        _machine.Off = Day;
        await using (Process before = await StartAsync())
            await before.MakeBlockAsync();
        _machine.Off = TimeSpan.Zero;
        await using Process process = await StartAsync();
        await process.WatchAsync(1);
        Assert.StartsWith("The ledger's time is 24 hours ahead of the clock", process.Watch.Trouble, StringComparison.Ordinal);
        using ClockDriver driver = new(process.Clock, process.Replica, new Orderer(process.Sequencer));
        Assert.InRange(await driver.CatchUpAsync(Cancel), Day - Second, Day + Second);
        Assert.Equal(TimeSpan.Zero, await driver.CatchUpAsync(Cancel));
        DateTimeOffset caughtUp = await process.MakeBlockAsync();
        await process.WatchAsync(5);
        Assert.Null(process.Watch.Trouble);
        Assert.Equal(caughtUp.AddSeconds(5), await process.MakeBlockAsync(), Second);
    }

    private async Task<Process> StartAsync(Func<DateTimeOffset>? others = null)
    {
        NetworkClock clock = new(_machine);
        LedgerReplica replica = new(_journal, _founding, clock);
        LedgerSequencer sequencer = await LedgerSequencer.StartAsync(
            _founding, replica, clock, new LedgerSequencerOptions(), NullLogger.Instance, Cancel);
        StorageNodeClients clients = new(new OtherMachines(others), new RedStuffParameters(_founding.Genesis.Shards), TimeProvider.System);
        ClockWatch watch =
            new(clock, replica, new CommitteeDirectory(replica), new LocalNodes([]), clients, NullLogger<ClockWatch>.Instance);
        return new Process(_machine, clock, replica, sequencer, watch);
    }

    private sealed record Process(
        LeapingMachine Machine, NetworkClock Clock, LedgerReplica Replica, LedgerSequencer Sequencer, ClockWatch Watch) : IAsyncDisposable
    {
        /// <summary>Advances time by this many seconds, checking the clocks every second.</summary>
        public async Task WatchAsync(int seconds)
        {
            for (int second = 0; second < seconds; second++)
            {
                Machine.Pass(Second);
                await Watch.StepAsync(Cancel);
            }
        }

        /// <summary>Produces a block and returns its timestamp.</summary>
        public async Task<DateTimeOffset> MakeBlockAsync()
        {
            await Sequencer.AdvanceClockAsync(TimeSpan.FromMilliseconds(1));
            return DateTimeOffset.FromUnixTimeMilliseconds((long)Replica.Read(static machine => machine.Head.Header.TimestampMs));
        }

        public async ValueTask DisposeAsync()
        {
            await Sequencer.DisposeAsync();
            Replica.Dispose();
        }
    }

    private sealed class Orderer(LedgerSequencer sequencer) : ILedgerOrderer
    {
        public Task StartAsync(CancellationToken cancellation) => Task.CompletedTask;

        public Task<SubmissionReply> SubmitAsync(LedgerSubmission submission) => sequencer.SubmitAsync(submission.SignedTransaction);

        public Task<long> AdvanceClockAsync(TimeSpan by) => sequencer.AdvanceClockAsync(by);
    }

    /// <summary>Simulates storage nodes on other machines, which either respond with their time or are unreachable.</summary>
    private sealed class OtherMachines(Func<DateTimeOffset>? time) : HttpMessageHandler, IStorageNodeConnector
    {
        public HttpMessageHandler HandlerFor(Uri nodeUrl) => this;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (time is null)
                throw new HttpRequestException("Connection refused.");
            HttpResponseMessage answer = new(HttpStatusCode.OK);
            answer.Headers.Date = time();
            return Task.FromResult(answer);
        }
    }
}
