using System.Security.Cryptography;
using Walrus.Client.S3;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;

namespace Walrus.S3.Maintenance;

/// <summary>Begins, renews and ends the <see cref="RunHolds"/> of <c>walrus backup --to</c>.</summary>
internal sealed class BackupRuns(CatalogDatabase catalog, UpgradeGate upgrade, NetworkClock clock)
{
    public static readonly TimeSpan MaxDuration = TimeSpan.FromHours(1);

    private DateTimeOffset Now => clock.Underlying.GetUtcNow();

    /// <summary>Holds every blob, including future ones, and returns the hold's id.</summary>
    /// <param name="takesOver">Whether to end another hold for this target, which usually belongs to a killed run.</param>
    public async Task<string> BeginAsync(string target, TimeSpan duration, bool takesOver, CancellationToken cancellationToken)
    {
        // An older gateway would ignore the hold.
        if (!upgrade.IsOpen)
            throw new S3Exception(409, "UpgradeIncomplete", UpgradeGate.Advice);

        string id = RandomNumberGenerator.GetHexString(32, lowercase: true);
        await ChangeAsync(
            holds =>
            {
                if (holds.RemoveAll(hold => hold.Target == target) > 0 && !takesOver)
                    throw new S3Exception(409, "RunInProgress", "A backup to this target is running, or was killed in the last minutes.");
                holds.Add(new RunHold(id, target, LastRow: long.MaxValue, Now, duration));
            },
            cancellationToken);
        return id;
    }

    /// <summary>Renews a hold, and narrows it to the blobs up to <paramref name="lastRow"/>.</summary>
    public Task RenewAsync(string id, long lastRow, CancellationToken cancellationToken) => ChangeAsync(
        holds =>
        {
            int index = holds.FindIndex(hold => hold.Id == id);
            if (index < 0)
                throw new S3Exception(404, S3RunBody.NoSuchRun, "Its hold has run out, or a later run to this target has taken over.");
            holds[index] = holds[index] with { LastRow = Math.Min(lastRow, holds[index].LastRow), Renewed = Now };
        },
        cancellationToken);

    public Task EndAsync(string id, CancellationToken cancellationToken) =>
        ChangeAsync(holds => holds.RemoveAll(hold => hold.Id == id), cancellationToken);

    /// <summary>Ends the holds that have not been renewed.</summary>
    public async Task EndDueAsync(CancellationToken cancellationToken)
    {
        if ((await catalog.QueryAsync(RunHolds.ListRunHoldsAsync)).Exists(hold => hold.IsOver(Now)))
            await ChangeAsync(static _ => { }, cancellationToken);
    }

    private Task ChangeAsync(Action<List<RunHold>> change, CancellationToken cancellationToken) => catalog.WriteAsync(
        async db =>
        {
            List<RunHold> holds = await db.ListRunHoldsAsync();
            holds.RemoveAll(hold => hold.IsOver(Now));
            change(holds);
            db.SaveRunHolds(holds);
        },
        cancellationToken);
}
