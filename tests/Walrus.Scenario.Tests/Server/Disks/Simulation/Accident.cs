namespace Walrus.Scenario.Tests.Server.Disks.Simulation;

/// <summary>The failure scenarios that the simulation applies to a server.</summary>
public enum Accident
{
    Outage, Errors, Hang, Full, ReadOnly, Unplug, ToleratedLoss, Swap, Clone, Replace,
    Blank, OlderCopy, AllBlank, AllOlder, Kill, Backup, Time,

    /// <summary>Parts of a disk give read errors. The disk is then replaced.</summary>
    BadSectors,

    /// <summary>A disk dies, and is replaced after four epochs. That is long enough for an absent node to lose its shards.</summary>
    DeadForDays,

    /// <summary>
    /// A disk dies, and is replaced after up to 60 epochs. Meanwhile, blobs expire, and the disk's node tells the ledger that it is under
    /// repair.
    /// </summary>
    DeadForWeeks,

    /// <summary>The data folder is lost, sometimes together with one disk. The folder is then rebuilt from the remaining disks.</summary>
    DataFolderLost,

    /// <summary>The data folder is rebuilt from the disks, and the server is later started with the old folder by mistake.</summary>
    OldDataFolderReturns,

    /// <summary>The data folder disappears while users write. It is rebuilt from the disks after the server has stopped.</summary>
    DataFolderDeleted,

    /// <summary>S3's database loses its last commits. The start is refused, and the folder is rebuilt from the disks.</summary>
    DatabaseWentBack,

    /// <summary>One disk lags during a snapshot or an upload. Then the power fails.</summary>
    SlowDisk,

    /// <summary>A disk misses uploads, and returns. The power fails right after the status has improved.</summary>
    DiskReturns,

    /// <summary>The clock leaps forward or back, and is corrected while a disk is away. Then the power fails.</summary>
    ClockLeaps,

    /// <summary>
    /// Three buckets, one in each encoding, each change to the next one. A run that includes this scenario
    /// uses both encodings from the start.
    /// </summary>
    Convert,

    /// <summary>Users store data until the server is 60% to 90% full. The simulation can then run for about two more accidents.</summary>
    Crowding,

    /// <summary>Users put files that go to segments, while snapshots free the earlier ones for reuse. Then the power fails.</summary>
    Stream,

    /// <summary>
    /// The power fails while the journal or a recovery copy is pruned, and the newest snapshots are damaged. A run that includes this
    /// scenario has a small limit for its journal from the start.
    /// </summary>
    Pruning,

    /// <summary>All disks are lost, which ends the simulation.</summary>
    TotalLoss,
}
