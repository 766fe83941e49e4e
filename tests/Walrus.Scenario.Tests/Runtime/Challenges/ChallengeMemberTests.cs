using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Walrus.Ledger.Challenges;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Node.Challenges;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Runtime.Challenges;

/// <summary>Tests that a node keeps taking part in storage challenges, and the development clock never waits for it forever.</summary>
public sealed class ChallengeMemberTests : IAsyncLifetime
{
    private WalrusNetwork _network = null!;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private LocalNode Node => _network.Services(0).GetRequiredService<LocalNodes>().All[0];

    private ChallengeSchedule Schedule => _network.Ledger.Read(static machine => machine.ChallengeSchedule)!;

    /// <summary>Advances the clock until the first round has begun but its nonces are not yet due.</summary>
    public async ValueTask InitializeAsync()
    {
        _network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Epoch = TimeSpan.FromDays(730) });
        await NodeMonitor.StoreAsync(_network, 300);
        await _network.Clock.AdvanceAsync(ToDate(Schedule.PauseMs(0)) - _network.Clock.Read().Now, Test);
        await Until("the round has begun", () => _network.Ledger.Read(static machine => machine.RunningRound is not null));
    }

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    /// <summary>
    /// The first case simulates a node that reads the clock just before it is advanced to the round. In the second case, the error is so
    /// large that reading the clock throws.
    /// </summary>
    [Theory]
    [InlineData(-100, true)]
    [InlineData(-1_000_000, false)]
    public async Task Node_passes_the_challenge_despite_one_incorrect_clock_reading(int errorDays, bool waitsForTime)
    {
        ChallengeMember member = _network.Services(0).GetRequiredService<ChallengeMembers>().For(Node);
        Node.ClockError = TimeSpan.FromDays(errorDays);
        await _network.Holder.PayAsync(_network.Holder.Address, 1);
        Assert.Equal(waitsForTime, await member.SettleAsync().WaitAsync(TimeSpan.FromMinutes(1), Test));

        Node.ClockError = TimeSpan.Zero;
        await _network.Clock.AdvanceEpochsAsync(1, Test);

        Settlements.AssertAllProven(_network, "after the wrong reading");
    }

    [Fact]
    public async Task Waiting_for_a_hung_step_ends_after_a_minute_or_on_cancellation()
    {
        FakeTimeProvider time = new();
        NetworkClock clock = new(time, frozenAt: ToDate(Schedule.RevealMs(0)));
        SilentOrderer orderer = new();
        AccountSubmitters submitters = new(new ProcessAccount(Node.Account), orderer, _network.Ledger, clock);
        ChallengeMember member = new(
            Node, _network.Ledger, submitters, answers: null!, comparison: null!, clock, new RestoreHold(),
            NullLogger<ChallengeMember>.Instance);
        using CancellationTokenSource limit = new();
        Task<bool> limited = member.SettleAsync(limit.Token), patient = member.SettleAsync();
        await orderer.Called.Task.WaitAsync(Test);

        await limit.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => limited);
        Assert.False(patient.IsCompleted);

        await Until("the wait has ended", () =>
        {
            time.Advance(TimeSpan.FromSeconds(61));
            return patient.IsCompleted;
        });
        Assert.False(await patient);

        // The same hung step does not block the clock a second time.
        Assert.True(member.SettleAsync().IsCompletedSuccessfully);
    }

    private static DateTimeOffset ToDate(ulong unixMs) => DateTimeOffset.FromUnixTimeMilliseconds((long)unixMs);

    private sealed class SilentOrderer : ILedgerOrderer
    {
        public TaskCompletionSource Called { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task StartAsync(CancellationToken cancellation) => Task.CompletedTask;

        public Task<SubmissionReply> SubmitAsync(LedgerSubmission submission)
        {
            Called.TrySetResult();
            return new TaskCompletionSource<SubmissionReply>().Task;
        }

        public Task<long> AdvanceClockAsync(TimeSpan by) => throw new NotSupportedException();
    }
}
