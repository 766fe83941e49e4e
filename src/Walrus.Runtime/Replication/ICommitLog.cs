namespace Walrus.Runtime.Replication;

/// <summary>
/// Copies a single server's changes to its sliver disks, so that they survive the loss of the data folder. Every other process has a
/// <see cref="NoCommitLog"/>.
/// </summary>
internal interface ICommitLog
{
    /// <summary>Whether the changes to S3's catalog currently survive the loss of the data folder.</summary>
    bool IsCurrent { get; }

    /// <summary>
    /// Waits until enough disks have everything that the ledger and S3's catalog had committed before this call. Never fails. If the disks
    /// do not keep up, it returns without that guarantee, and <c>/health</c> says so.
    /// </summary>
    Task WaitAsync();
}

/// <summary>The commit log of a process that copies its changes to no disk.</summary>
internal sealed class NoCommitLog(bool isCatalogInPostgres) : ICommitLog
{
    public bool IsCurrent => isCatalogInPostgres;

    public Task WaitAsync() => Task.CompletedTask;
}
