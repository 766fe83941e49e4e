using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.Placement;
using Walrus.Client.Watching;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Grains.Epochs;

/// <summary>
/// The epoch grain's method for the storage challenge. It is separate because adding methods to <see cref="IEpochGrain"/> would break
/// programs that implement it.
/// </summary>
[Alias("walrus.challenge-rounds"), GrainInterfaceType("walrus.challenge-rounds")]
internal interface IChallengeRounds : IGrainWithIntegerKey
{
    /// <summary>Opens a pending round with its element of the hash chain. Returns false if the round is still pending afterwards.</summary>
    /// <param name="position">The journal position at which the caller saw the pending round.</param>
    [Alias("open-round")]
    Task<bool> OpenRoundAsync(byte round, byte[] preimage, long position);
}

/// <summary>
/// Runs one epoch: the rotation of the committee (control plane 4.4) and the storage challenge (proof of storage 2). These references
/// are to the pages in docs/spec.
/// </summary>
/// <remarks>
/// <list type="number">
/// <item>The new committee takes over its shards. If that takes too long, the grain raises an alarm.</item>
/// <item>Halfway through the epoch, the grain ends the voting. The ledger selects the next committee by stake, and sets its prices.</item>
/// <item>
/// Near the end, the nodes pause reads and reveal their nonces. Once a quorum has done so, the grain opens a round of the challenge, which
/// fixes the questions. They depend on the nonces and on a preimage, which is the next secret in a hash chain that only the network's
/// founder can compute. The nodes commit to their answers, and dispute wrong ones. An epoch has up to three rounds.
/// </item>
/// <item>At the end, the grain changes the epoch. The ledger pays the shards that were proven, and the next committee takes over.</item>
/// </list>
/// Each process's <see cref="EpochDriver"/> wakes the grain. The grain persists nothing and reads the local replica on every call, so a
/// crash, a duplicate activation or a race with another operator costs only a rejected transaction.
/// </remarks>
[WalrusGrain("epoch")]
internal sealed partial class EpochGrain(
    LedgerReplica replica, AccountSubmitters submitters, NetworkClock clock, ISiloStatusOracle silos, ExpiryGuard expiry,
    RestoreHold restore, ILogger<EpochGrain> logger)
    : Grain, IEpochGrain, IChallengeRounds
{
    private readonly OverdueSync _sync = new(replica, submitters, clock, logger);
    private readonly RefusalBackoff<EpochStage> _rotationBackoff = new(clock, TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(8));
    private readonly RefusalBackoff<PendingRound> _roundBackoff = new(clock, TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(1));

    private Epoch Epoch => new((uint)this.GetPrimaryKeyLong());

    public async Task<EpochReport> WakeAsync()
    {
        this.MoveIfCutOff(replica);
        await RotateCommitteeAsync();
        await OpenRoundWithoutChainAsync();

        EpochReport rotation = InspectRotation();
        DateTimeOffset?[] deadlines = [rotation.Due, FindPendingRound()?.OpensWithoutChainAt];
        return rotation with { Due = deadlines.Min() };
    }

    /// <summary>Opens a round in the usual way, with the preimage from the <see cref="PreimageSupplier"/>.</summary>
    public async Task<bool> OpenRoundAsync(byte round, byte[] preimage, long position)
    {
        this.MoveIfCutOff(replica);
        if (replica.Position < position)
            await replica.CatchUpAsync();
        if (FindPendingRound() is { } pending && pending.Number == round)
            await OpenAsync(pending, new Bytes32(preimage));
        return replica.Position >= position && FindPendingRound()?.Number != round;
    }

    /// <summary>
    /// Opens the last round if no preimage has arrived in time, so that losing the hash chain does not end the challenges. In a network
    /// without a chain, every round opens this way.
    /// </summary>
    private async Task OpenRoundWithoutChainAsync()
    {
        if (FindPendingRound() is { } pending && IsDue(pending.OpensWithoutChainAt))
            await OpenAsync(pending, preimage: default);
    }

    private Task OpenAsync(PendingRound round, Bytes32 preimage) =>
        AttemptAsync(_roundBackoff, round, () => SubmitAsync(new OpenChallenge(Epoch, round.Number, preimage)));

    /// <summary>Takes the next step toward the next committee, if that step is due.</summary>
    private async Task RotateCommitteeAsync()
    {
        // Until a restore has brought the blobs back, no blob may expire and no node may be judged.
        EpochReport rotation = InspectRotation();
        if (restore.IsOn || !IsDue(rotation.Due))
            return;

        // The stage is Open while the nodes vote, and Closing once the next committee has been selected.
        Func<Task> step = rotation.Stage switch
        {
            EpochStage.Syncing => _sync.RaiseAsync,
            EpochStage.Open => EndVotingAsync,
            _ => ChangeEpochAsync,
        };
        await AttemptAsync(_rotationBackoff, rotation.Stage, step);
    }

    private async Task EndVotingAsync()
    {
        // The challenge counts the blobs when voting ends, so the ledger must first remove those that expired with the previous epoch.
        if (!replica.Read(static machine => machine.IsExpiring))
            await SubmitAsync(new VotingEnd());
    }

    /// <summary>
    /// Pays the subsidies for all storage sold in the epoch, and starts the next epoch. If the subsidies cannot be paid, the epoch changes
    /// without them.
    /// </summary>
    private async Task ChangeEpochAsync()
    {
        // Without gradual expiry, one block removes all expired blobs, and there may be too many for that.
        if (replica.Read(expiry.FindObstacle) is null)
            await Spans.RunAsync("change epoch", SubmitChangeAsync, ("walrus.epoch", Epoch.Plus(1)), ActivityKind.Consumer);
    }

    private async Task SubmitChangeAsync()
    {
        if (!replica.Read(static machine => machine.Subsidies.IsInUse))
        {
            await SubmitAsync(new InitiateEpochChange());
            return;
        }

        try
        {
            await SubmitAsync(new ProcessSubsidies(), new InitiateEpochChange());
        }
        // Other rejections, such as for submitting too early, may be transient and must not end the epoch without its subsidies.
        catch (LedgerRefusedException ex) when (ex.Reason is Reason.EInsufficientFundsInPool or Reason.EOverflow)
        {
            await SubmitAsync(new InitiateEpochChange());
            Log.NotSubsidized(logger, Epoch, ex.Reason);
        }
    }

    private EpochReport InspectRotation()
    {
        EpochStatus status = replica.Read(static machine => machine.EpochStatus);
        if (status.Epoch != Epoch)
            return new EpochReport(status.Epoch < Epoch ? EpochStage.Future : EpochStage.Over, null);
        return status.Phase.Kind switch
        {
            EpochPhaseKind.ChangeDone => new EpochReport(EpochStage.Open, status.NextDeadline()),
            EpochPhaseKind.NextSelected => new EpochReport(EpochStage.Closing, status.NextDeadline()),
            _ => new EpochReport(EpochStage.Syncing, _sync.FindDue()),
        };
    }

    private PendingRound? FindPendingRound() => replica.Read(PendingRound.Find) is { } round && round.Epoch == Epoch ? round : null;

    private bool IsDue(DateTimeOffset? deadline) => deadline <= clock.GetUtcNow();

    /// <summary>Runs a step, unless the ledger has just rejected it.</summary>
    private async Task AttemptAsync<TStep>(RefusalBackoff<TStep> backoff, TStep step, Func<Task> run) where TStep : struct
    {
        if (backoff.FindWait(step) is not null)
            return;
        try
        {
            await run();
        }
        catch (LedgerRefusedException ex) when (ex.Reason == Reason.EInsufficientBalance)
        {
            backoff.RecordRefusal();
            MoveToNextProcess();
        }
        catch (LedgerRefusedException)
        {
            // Either another process submitted the step first, or this clock is ahead of the orderer's. Catch up to find out which.
            backoff.RecordRefusal();
            await replica.CatchUpAsync();
        }
    }

    /// <summary>
    /// Migrates the grain to the next process because this process's account is empty, as it is on a host that has not been added yet.
    /// </summary>
    private void MoveToNextProcess()
    {
        SiloAddress[] active = [.. silos.GetApproximateSiloStatuses(onlyActive: true).Keys.Order()];
        if (active.Length < 2)
            return;
        RequestContext.Set(IPlacementDirector.PlacementHintKey, active[(Array.IndexOf(active, silos.SiloAddress) + 1) % active.Length]);
        MigrateOnIdle();
    }

    private Task<TransactionEffects> SubmitAsync(params ReadOnlySpan<Command> steps)
    {
        TransactionBuilder transaction = new();
        foreach (Command step in steps)
            transaction.Add(step);
        return submitters.Steps.SubmitAsync(transaction);
    }

    private static partial class Log
    {
        [LoggerMessage(3, LogLevel.Warning, "Epoch {Epoch} ended without its subsidies, which the ledger refused to pay: {Reason}.")]
        public static partial void NotSubsidized(ILogger logger, Epoch epoch, string reason);
    }
}
