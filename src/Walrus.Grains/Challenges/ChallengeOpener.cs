using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;

namespace Walrus.Grains.Challenges;

/// <summary>
/// Opens each storage challenge round once a quorum has revealed its nonces (proof of storage 2). This service runs in every process. Only
/// the process whose account founded the network can compute the hash chain, but any process may open the last round.
/// </summary>
internal sealed partial class ChallengeOpener(
    LedgerReplica replica, ProcessAccount process, AccountSubmitters submitters, ChallengePace pace,
    NetworkClock clock, ILogger<ChallengeOpener> logger) : BackgroundService
{
    // Timers reject delays over 49 days, and an incorrect clock can make a round appear later than that.
    private static readonly TimeSpan MaxWait = TimeSpan.FromHours(1);

    private readonly RefusalBackoff<(Epoch, byte)> _backoff = new(clock, TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(1));
    private ChallengeChain? _chain;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await replica.WaitForPositionAsync(1, stoppingToken);
        _chain = FindChain(replica.Read(static machine => machine.Genesis));
        try
        {
            await OpenRoundsAsync(stoppingToken);
        }
        finally
        {
            pace.OpensHere = false;
        }
    }

    private async Task OpenRoundsAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            Task moved = replica.NextMove();
            if (await TryOpenAsync(stoppingToken) is var (wait, time))
                await Task.WhenAny(moved, Task.Delay(wait < MaxWait ? wait : MaxWait, time, stoppingToken));
            else
                await moved.WaitAsync(stoppingToken);
        }
    }

    /// <summary>Returns the hash chain if this process's account founded the network, and null otherwise.</summary>
    private ChallengeChain? FindChain(Genesis genesis)
    {
        if (genesis.ChallengeChainEnd == default)
            return null;
        ChallengeChain chain = ChallengeChain.Of(process.Account, genesis.Name);
        return chain.End == genesis.ChallengeChainEnd ? chain : null;
    }

    /// <summary>Opens the pending round, if any. Returns the delay before the next check, or null to wait for a ledger change.</summary>
    private async Task<(TimeSpan Wait, TimeProvider Clock)?> TryOpenAsync(CancellationToken cancellationToken)
    {
        if (replica.Read(FindUnopened) is not { } round)
        {
            pace.OpensHere = _chain is not null;
            return null;
        }

        if (_backoff.FindWait((round.Epoch, round.Number)) is { } pause)
            return (pause, clock.Underlying);
        ulong now = clock.GetUnixMilliseconds();
        Bytes32? found = FindPreimage(round, now);
        pace.OpensHere = found is not null;
        if (found is not { } preimage)
            return round.WithoutChainMs > now ? (TimeSpan.FromMilliseconds(round.WithoutChainMs - now), clock) : null;
        try
        {
            await submitters.Steps.SubmitAsync(
                new TransactionBuilder().Add(new OpenChallenge(round.Epoch, round.Number, preimage)), cancellationToken);
            return null;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            // Another process has opened the round, or the round has ended. The next attempt finds out which.
            Log.NotOpened(logger, round.Number, round.Epoch, failure.Message);
            pace.OpensHere = false;
            _backoff.RecordRefusal();
            return (TimeSpan.Zero, clock);
        }
    }

    private static Unopened? FindUnopened(LedgerMachine machine)
    {
        if (machine.RunningRound is not { Opening: null } round || machine.ChallengeSchedule is not { } schedule)
            return null;
        int revealed = round.Nonces.Keys.Sum(node => machine.CurrentCommittee.Find(node)?.Weight ?? 0);
        ulong withoutChainMs = round.Number == ChallengeSchedule.MostRounds - 1 ? schedule.AnybodyMs : 0;
        return ShardWeights.IsQuorum(revealed, machine.Genesis.Shards)
            ? new Unopened(machine.Epoch, round.Number, IsFree: machine.ChallengeChainEnd == default, withoutChainMs)
            : null;
    }

    private Bytes32? FindPreimage(Unopened round, ulong nowMs)
    {
        if (!round.IsFree && _chain?.Preimage(round.Epoch, round.Number) is { } element)
            return element;
        return round.IsFree || (round.WithoutChainMs > 0 && nowMs >= round.WithoutChainMs) ? default(Bytes32) : null;
    }

    /// <summary>An unopened round for which a quorum has revealed its nonces.</summary>
    /// <param name="Epoch">The epoch.</param>
    /// <param name="Number">The round.</param>
    /// <param name="IsFree">Whether the network has no hash chain.</param>
    /// <param name="WithoutChainMs">The time from which the round can be opened without the chain, or 0 if it never can.</param>
    private sealed record Unopened(Epoch Epoch, byte Number, bool IsFree, ulong WithoutChainMs);

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Debug, "Round {Round} of the storage challenge in epoch {Epoch} was not opened: {Reason}")]
        public static partial void NotOpened(ILogger logger, byte round, Epoch epoch, string reason);
    }
}
