using Microsoft.Extensions.Logging;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Grains.Epochs;

/// <summary>
/// Reports an overdue shard sync to the ledger, which ends the sync if at least one correct node must have attested (control plane 4.4).
/// </summary>
internal sealed partial class OverdueSync(LedgerReplica replica, AccountSubmitters submitters, NetworkClock clock, ILogger logger)
{
    // Gives nodes that restart together with this process time to attest, no matter how long they were down.
    private static readonly TimeSpan MinGracePeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PauseBetweenAlarms = TimeSpan.FromHours(1);

    private readonly DateTimeOffset _started = clock.GetUtcNow();
    private DateTimeOffset _raisedAt;
    private EpochSyncOverdue? _raised;

    /// <summary>
    /// Returns when to report the sync to the ledger, or null if no sync is running. The report is repeated when more nodes have attested,
    /// or after a delay.
    /// </summary>
    public DateTimeOffset? FindDue()
    {
        (Epoch epoch, int synced, ulong? timeout) =
            replica.Read(static machine => (machine.Epoch, machine.EpochStatus.Phase.SyncedWeight, machine.SyncTimeoutMs));
        if (timeout is not { } timeoutMs)
            return null;
        if (_raised is { } alarm)
            return synced > alarm.SyncedWeight ? _raisedAt : _raisedAt + PauseBetweenAlarms;
        // The genesis has no timestamp, so the ledger measures the first sync from 1970.
        ulong startMs = epoch.Value == 1 ? (ulong)_started.ToUnixTimeMilliseconds() : 0;
        DateTimeOffset due = EpochDeadlines.At((UInt128)startMs + timeoutMs);
        DateTimeOffset earliest = _started + MinGracePeriod;
        return due > earliest ? due : earliest;
    }

    /// <summary>Raises the alarm on the ledger.</summary>
    /// <exception cref="LedgerRefusedException">The sync has already ended.</exception>
    public async Task RaiseAsync()
    {
        // Read the time first, because a development clock may jump as soon as the alarm is on the ledger.
        DateTimeOffset now = clock.GetUtcNow();
        TransactionEffects effects = await submitters.Operator.SubmitAsync(new TransactionBuilder().Add(new ForceSyncDone()));
        EpochSyncOverdue alarm = effects.Events.Select(static item => item.Body).OfType<EpochSyncOverdue>().Single();
        if (alarm.Forced)
            Log.GoesOn(logger, alarm.Epoch, alarm.SyncedWeight, replica.Read(static machine => machine.Genesis.Shards), FindMissing());
        else if (_raised is null)
            Log.Waits(logger, alarm.Epoch, alarm.SyncedWeight, replica.Read(static machine => machine.Genesis.Shards), FindMissing());
        (_raised, _raisedAt) = (alarm, now);
    }

    private string FindMissing() => string.Join(", ", replica.Read(static (LedgerMachine machine) => machine.CurrentCommittee.Members
        .Select(member => machine.FindNode(member.Node)!).Where(node => node.LastSyncDone < machine.Epoch)
        .Select(static node => node.Name).ToArray()));

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning,
            "Epoch {Epoch} continues although only {Synced} of {Shards} shards reached their nodes in time. "
            + "Look at the nodes that have not confirmed theirs: {Nodes}.")]
        public static partial void GoesOn(ILogger logger, Epoch epoch, int synced, int shards, string nodes);

        [LoggerMessage(2, LogLevel.Warning,
            "Epoch {Epoch} waits: only {Synced} of {Shards} shards reached their nodes in time, and it takes more than a third. "
            + "Start the nodes that have not confirmed theirs: {Nodes}.")]
        public static partial void Waits(ILogger logger, Epoch epoch, int synced, int shards, string nodes);
    }
}
