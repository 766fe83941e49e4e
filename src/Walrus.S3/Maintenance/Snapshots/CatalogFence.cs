using Walrus.Client.Health;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Operations.Health;
using Walrus.S3.Catalog;

namespace Walrus.S3.Maintenance.Snapshots;

/// <summary>
/// Rejects a database that is out of date. The newest snapshot identifies the account's authoritative database, and no other database may
/// serve requests or run maintenance.
/// </summary>
internal sealed class CatalogFence(S3Setup setup, CatalogDatabase catalog, SnapshotIndex index, HealthRegistry health, DerivedRootKey root)
{
    public const string SnapshotExpired = "The S3 database is empty, and its last snapshot has expired. Put the database or a backup "
        + "back. Otherwise run 'walrus s3 restore --locked' to recover the versions in compliance mode. If there are none, run "
        + "'walrus s3 restore --discard-snapshot' to give up the objects and start with empty buckets.";

    private const string BehindCopies = "The S3 database lacks changes that the recovery copies have. Put the right one back, or stop the "
        + "server and run 'walrus restore --from-disks --replace'. To keep this database, start once with --ledger-was-restored.";

    private volatile Approval? _approval;
    private volatile bool _isRefusing;

    private sealed record Approval(long Failures, ObjectId? Newest);

    /// <summary>
    /// Throws if the network's newest snapshot came from a different database. For example, this database may be empty because its disk was
    /// replaced. Using it would hide the users' objects, and maintenance would delete their blobs.
    /// </summary>
    public async ValueTask RequireCurrentAsync(CancellationToken cancellationToken)
    {
        SnapshotLink? newest = await index.FindNewestAsync(cancellationToken);
        if (_approval != new Approval(catalog.Failures, newest?.Blob.Id))
            await CheckAsync(newest);
    }

    /// <summary>
    /// Checks that the database is current. Read <c>newest</c> from the ledger before reading the database. In the opposite order, a
    /// concurrent snapshot would make the database look outdated.
    /// </summary>
    public async Task<SnapshotState> CheckAsync(SnapshotLink? newest)
    {
        long failures = catalog.Failures;
        SnapshotState state = await catalog.QueryAsync(SnapshotState.ReadAsync);
        bool isLoading = new RecoveredNames(setup.Folder).AreDueFor(state);
        string? refusal = isLoading ? RecoveredNames.Loading
            : HasMissedRestore(state, newest) ? SnapshotExpired
            : IsCurrent(state, newest) ? (IsBehindCopies(state) ? BehindCopies : null)
            : setup.HasRecoveryCopies ? RecoveredNames.OnDisks
            : $"The S3 database is empty or outdated: the network has a newer snapshot from {newest!.Label.Taken:u}. If another process "
            + "uses this buckets.key, give both the same database. Otherwise put the right one back, or run 'walrus s3 restore'.";
        health.Report(Problems.S3NamesLoading, isLoading ? refusal : null);
        health.Report(Problems.S3DatabaseOutdated, isLoading ? null : refusal);
        _isRefusing = refusal is not null;
        if (refusal is null)
        {
            setup.CopiedVersion = null;
            await root.RefreshAsync();
            await catalog.ResumeCalendarAsync();
            await PublicAclUpgrade.ApplyAsync(catalog, setup.Settings);
        }

        _approval = refusal is null ? new Approval(failures, newest?.Blob.Id) : null;
        return refusal is null ? state : throw S3Exception.ServiceUnavailable(refusal);
    }

    /// <summary>
    /// Deactivates a grain if this process's database is outdated. Otherwise the grain would stay here, and fail the calls of the process
    /// that has the current database.
    /// </summary>
    public void MoveIfOutdated(IGrainBase grain)
    {
        if (_isRefusing)
            grain.DeactivateOnIdle();
    }

    /// <summary>Whether the database is empty although the account had snapshots, all of which have expired.</summary>
    public bool HasMissedRestore(SnapshotState state, SnapshotLink? newest) =>
        newest is null && state is { Number: 0, IsRestored: false } && index.HasExpiredSnapshot();

    public bool IsCurrent(SnapshotState state, SnapshotLink? newest)
    {
        if (newest is null || state.IsRestored)
            return true;
        if (newest.Label.Number > state.Number)
            return false;
        if (newest.Label.Token is not { } token || token == state.Token)
            return true;

        // If the ledger does not list the database's last snapshot, the database is newer and counts as current. This happens when the
        // local replica lags, or after a ledger restore.
        return state.Head is not null && (index.Find(state.Head) is not { } head || head.Rank.CompareTo(newest.Rank) >= 0);
    }

    private bool IsBehindCopies(SnapshotState state) =>
        !state.IsRestored && setup.CopiedVersion is { } copied && CatalogVersion.Of(state).IsBefore(copied);
}
