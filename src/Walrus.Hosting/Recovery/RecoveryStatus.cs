using Walrus.Client.Json;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Options;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Recovery.Keys;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Maintenance;

namespace Walrus.Hosting.Recovery;

/// <summary>Reports what could be recovered if the data folder were lost now.</summary>
internal sealed class RecoveryStatus(
    ServerOptions options, LedgerReplica replica, NetworkClock clock, RecoveryDisks? disks = null, RecoveryCopies? copies = null,
    KeyShares? shares = null, BackupMonitor? backups = null) : IOutlookSource
{
    // This notice does not make the server Degraded, because the operator may have backed up the keys by other means.
    private static readonly OutlookEntry UnsavedKeys =
        new(OutlookKind.Backup, "keys", "The backup of the keys", "No recorded backup has the current keys, and they are not on the disks.")
        {
            IsAtRisk = true,
            IsForOperator = false,
            LosesData = true,
            Consequence = "If the data folder is lost, so is everything that is stored here.",
            Remedy = "Take a backup. Separate disks keep the keys too, unless too many have failed or --keys-on-disks is false.",
            Command = "walrus backup --to TARGET --encryption-key-file FILE --data DIR",
        };

    private BackupRecord? LastBackup => BackupRecord.Find(options.DataFolder!);

    /// <summary>Whether the keys can be recovered without the data folder and without a backup.</summary>
    private bool AreKeysSafe => shares is { AreEnough: true } || options.Seed is not null;

    /// <summary>
    /// Returns the recovery status, or null if the network uses consensus. In such a network, the other operators have their own copies of
    /// the ledger.
    /// </summary>
    public RecoveryBody? Describe()
    {
        if (replica.OrdersByCommittee)
            return null;
        int current = copies?.CountCurrent() ?? 0;
        string state = options.IsCluster ? RecoveryBody.Cluster
            : disks is not { AreEnough: true } ? RecoveryBody.NeedsBackup
            : current == 0 ? RecoveryBody.Behind
            : shares is { AreEnough: true } ? RecoveryBody.Ready
            : RecoveryBody.NeedsKeys;
        long? secondsAgo = clock.Underlying.GetUtcNow() - LastBackup?.Taken is { } age ? Math.Max(0, (long)age.TotalSeconds) : null;
        return new RecoveryBody(state, current, shares?.Count ?? 0, secondsAgo, disks?.HasSliversBesideData ?? false)
        {
            CompleteBackupSecondsAgo = (long?)backups?.Age?.TotalSeconds,
        };
    }

    public ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken)
    {
        bool hasDataToLose = options is { Dev: false, IsCluster: false } && replica.Read(static machine => machine.UsedCapacity > 0);
        bool warns = hasDataToLose && !AreKeysSafe && LastBackup?.HasKeysOf(options.KeysFolder) != true;
        return ValueTask.FromResult<IReadOnlyList<OutlookEntry>>(warns ? [UnsavedKeys] : []);
    }
}
