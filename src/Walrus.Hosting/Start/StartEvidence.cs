using Walrus.Hosting.Files;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Networks;
using Walrus.S3.Catalog;

namespace Walrus.Hosting.Start;

/// <summary>Everything that decides a start. <see cref="EvidenceReader"/> collects it without writing.</summary>
/// <param name="Place">Where the ledger is, for messages.</param>
/// <param name="RecoveryCommand">The command that rebuilds this data folder from its disks.</param>
internal sealed record StartEvidence(string Place, string RecoveryCommand, DateTimeOffset Now)
{
    /// <inheritdoc cref="Options.ServerOptions.LedgerWasRestored"/>
    public bool LedgerWasRestored { get; init; }

    /// <summary>Whether <c>--take-over</c> is given.</summary>
    public bool TakesOver { get; init; }

    /// <summary>Whether <c>--disks-were-replaced</c> is given for a server with <c>--disks</c>.</summary>
    public bool DisksWereReplaced { get; init; }

    public bool IsCluster { get; init; }

    /// <inheritdoc cref="Options.ServerOptions.KeepsSharedJournal"/>
    public bool HasSharedJournal { get; init; }

    /// <summary>Whether another operator orders the ledger.</summary>
    public bool Follows { get; init; }

    /// <summary>Whether the committee orders the ledger, so that other operators can supply the blocks that it lacks.</summary>
    public bool CommitteeOrders { get; init; }

    /// <inheritdoc cref="Takeover.OpensSlivers"/>
    public bool OpensSlivers { get; init; }

    /// <summary>The ledger's network, or null if the ledger is empty or has not been compared.</summary>
    public NetworkId? Network { get; init; }

    /// <summary>The ledger's last block. It is read only if some data is ahead of it.</summary>
    public BlockHeader? End { get; init; }

    /// <summary>The time at which a command last restored the ledger.</summary>
    public DateTimeOffset? Restored { get; init; }

    /// <summary>Whether that restore is still bringing the blobs back from a backup's target.</summary>
    public bool AwaitsBlobs { get; init; }

    /// <inheritdoc cref="DataFolder.LastRestore"/>
    public DateTimeOffset? LastRestore { get; init; }

    /// <inheritdoc cref="DataFolder.GracePending"/>
    public bool IsGracePending { get; init; }

    /// <inheritdoc cref="DataFolder.TookOver"/>
    public bool TookOver { get; init; }

    /// <summary>The folder of keys that would found a new network, although no founding is in progress.</summary>
    public string? KeysOfNetwork { get; init; }

    /// <summary>The PostgreSQL database of S3's names that a restore has used and the one that is configured, if both are known.</summary>
    public (string Restored, string Configured)? NamesDatabase { get; init; }

    /// <summary>The version of S3's database. Null if it is in PostgreSQL, unreadable or unused, in which case S3 compares it.</summary>
    public CatalogVersion? Names { get; init; }

    /// <summary>Whether a command has restored S3's database, and no snapshot of it has been taken yet.</summary>
    public bool AreNamesRestored { get; init; }

    /// <summary>Whether S3 has yet to load the names that a restore has taken from the disks.</summary>
    public bool AreNamesDue { get; init; }

    public IReadOnlyList<TraceEvidence> Traces { get; init; } = [];

    /// <summary>The recovery copies, the longest first.</summary>
    public IReadOnlyList<CopyEvidence> Copies { get; init; } = [];

    /// <summary>The times at which a data folder was rebuilt from these disks, except those that the operator has given up.</summary>
    public IReadOnlyList<DateTimeOffset> Takeovers { get; init; } = [];

    /// <summary>Whether a command has restored the ledger since the last start.</summary>
    public bool IsRestoreNew => Restored is not null && !(LastRestore >= Restored);

    public IEnumerable<TraceEvidence> Ahead => Traces.Where(static trace => trace.IsAhead);
}

/// <summary>How some of the process's data relates to the ledger.</summary>
internal sealed record TraceEvidence(LedgerTrace Trace)
{
    /// <summary>Whether the data has followed a block that the ledger lacks.</summary>
    public bool IsAhead { get; init; }

    /// <summary>Whether the data was last updated before the ledger was restored.</summary>
    public bool PredatesRestore { get; init; }

    /// <summary>Whether these are slivers from before the restore that this data folder has never opened.</summary>
    public bool IsOfAnotherFolder { get; init; }

    /// <summary>Describes a server that uses these slivers in Azure. It is looked for only if they are ahead or another folder's.</summary>
    public string? RemoteUser { get; init; }

    /// <summary>Whether a server on this machine uses these slivers. It is looked for in the same cases.</summary>
    public bool IsLocked { get; init; }
}

/// <summary>How a recovery copy relates to the ledger.</summary>
/// <param name="Description">A description for use within a sentence.</param>
/// <param name="Entry">The copy's line in <see cref="DataFolder.DiscardedCopies"/>.</param>
internal sealed record CopyEvidence(string Description, DateTimeOffset Time, string Entry)
{
    /// <summary>The number of the run that has written the copy, or 0 if its release did not count runs.</summary>
    public long Run { get; init; }

    /// <summary>Whether the copy has blocks that the ledger lacks.</summary>
    public bool IsAhead { get; init; }

    /// <summary>Whether the operator has already given the copy up.</summary>
    public bool IsDiscarded { get; init; }

    /// <summary>The copy's names, unless it has none, the operator has given them up, or the process does not run S3.</summary>
    public CopiedNames? Names { get; init; }
}
