using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Grains.Epochs;

/// <summary>
/// Gives the <see cref="EpochGrain"/> the element of the hash chain that opens a round of the storage challenge (proof of storage 2). Only
/// a process whose account founded the network can compute the chain. An element leaves that process only after its own replica shows a
/// quorum of nonces, so no node can learn the questions early.
/// </summary>
internal sealed partial class PreimageSupplier(
    LedgerReplica replica, ProcessAccount process, IGrainFactory grains, AccountSubmitters submitters, ChallengePace pace,
    NetworkClock clock, ILogger<PreimageSupplier> logger) : IWakingJob, IHostedService
{
    private static readonly TimeSpan GrainTimeout = TimeSpan.FromSeconds(1);

    private readonly RefusalBackoff<PendingRound> _backoff = new(clock, TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(1));
    private ChallengeChain? _chain;

    public JobOptions Options { get; } = new("challenge_rounds");

    public TimeSpan Period => TimeSpan.FromMilliseconds(200);

    public Task NextWakeUp() => replica.NextMove();

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken)
    {
        pace.OpensHere = false;
        return Task.CompletedTask;
    }

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        _chain ??= FindChain(replica.Read(static machine => machine.Genesis));
        if (_chain is not { } chain)
            return StepResult.Finished;
        if (replica.Read(PendingRound.Find) is not { } round)
        {
            pace.OpensHere = true;
            return StepResult.Done;
        }

        if (_backoff.FindWait(round) is { } wait)
            return StepResult.DueIn(wait, clock.Underlying);
        Bytes32? element = round.UsesChain ? chain.Preimage(round.Epoch, round.Number) : null;
        pace.OpensHere = element is not null;
        if (element is not { } preimage)
            return StepResult.Done;
        try
        {
            if (!await TrySendToGrainAsync(round, preimage, cancellationToken))
                await OpenWithoutGrainAsync(round, preimage, cancellationToken);
            return StepResult.Done;
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            pace.OpensHere = false;
            if (ex is not LedgerRefusedException)
                throw;
            // Another process has opened the round, or the round has ended. The next attempt finds out which.
            Log.NotOpened(logger, round.Number, round.Epoch, ex.Message);
            _backoff.RecordRefusal();
            return StepResult.More;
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

    private async Task<bool> TrySendToGrainAsync(PendingRound round, Bytes32 preimage, CancellationToken cancellationToken)
    {
        try
        {
            IChallengeRounds grain = grains.GetGrain<IChallengeRounds>(round.Epoch.Value);
            Task<bool> opening = grain.OpenRoundAsync(round.Number, preimage.ToArray(), replica.Position);
            return await opening.WaitAsync(GrainTimeout, clock.Underlying, cancellationToken);
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            Log.NotOpened(logger, round.Number, round.Epoch, ex.Message);
            return false;
        }
    }

    /// <summary>Reads are paused while a round is pending, so it cannot wait until the grain has moved to a working process.</summary>
    private async Task OpenWithoutGrainAsync(PendingRound round, Bytes32 preimage, CancellationToken cancellationToken)
    {
        if (replica.Read(PendingRound.Find) != round)
            return;
        OpenChallenge opening = new(round.Epoch, round.Number, preimage);
        await submitters.Steps.SubmitAsync(new TransactionBuilder().Add(opening), cancellationToken);
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Debug, "Round {Round} of the storage challenge in epoch {Epoch} was not opened: {Reason}")]
        public static partial void NotOpened(ILogger logger, byte round, Epoch epoch, string reason);
    }
}
