using Walrus.Runtime.Operations.Jobs;
using Walrus.S3.Catalog;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Health;

/// <summary>
/// Stops the server if its journal or S3's database is deleted. Both would go on writing to their open files, and the server would
/// acknowledge changes that end with the process. The stop closes the listeners, and then updates the recovery copies from those files.
/// </summary>
/// <param name="names">S3's database, or null if this process has none.</param>
internal sealed class DeletionWatch(ILedgerJournal journal, ISqlEngine? names) : IJob
{
    public JobOptions Options { get; } = new("deletion_watch") { NeedsLedger = false };

    public TimeSpan Period => TimeSpan.FromMilliseconds(500);

    public bool IsFatal(Exception failure) => failure is FileNotFoundException;

    /// <summary>Returns the failure that ends the server, or null if nothing is deleted.</summary>
    public static FileNotFoundException? Find(ILedgerJournal journal, ISqlEngine? names)
    {
        string? deleted = journal is LocalLedgerJournal local && local.IsDeleted() ? "The ledger's journal"
            : names is SqliteEngine { IsDeleted: true } ? "S3's database"
            : null;
        return deleted is null ? null : new FileNotFoundException(
            $"{deleted} was deleted or moved while the server ran, so the server has stopped. Put the data folder back. If it is lost, "
            + "run `walrus restore --from-disks --replace` with the server's options, or restore a backup.");
    }

    public Task<StepResult> StepAsync(CancellationToken cancellationToken) =>
        Find(journal, names) is { } failure ? throw failure : Task.FromResult(StepResult.Done);
}
