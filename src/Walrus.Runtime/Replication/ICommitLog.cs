namespace Walrus.Runtime.Replication;

/// <summary>
/// Copies a single server's changes to its sliver disks, so that they survive the loss of the data folder. This service exists only on a
/// server that has such disks.
/// </summary>
internal interface ICommitLog
{
    /// <summary>Whether enough disks keep up with the changes.</summary>
    bool IsCurrent { get; }

    /// <summary>
    /// Waits until enough disks have everything that the ledger and S3's catalog had committed before this call. Never fails. If the disks
    /// do not keep up, it returns without that guarantee, and <c>/health</c> says so.
    /// </summary>
    Task WaitAsync();
}
