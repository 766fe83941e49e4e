using Walrus.Core.Identifiers;

namespace Walrus.Client.StorageNodes;

/// <summary>The status of a blob in a node's view of the ledger.</summary>
internal closed record BlobStatus
{
    private BlobStatus() { }

    /// <summary>The blob was never registered, has expired, or was deleted.</summary>
    public sealed record Nonexistent : BlobStatus;

    /// <summary>A permanent blob object exists.</summary>
    /// <param name="EndEpoch">The first epoch in which the blob is no longer stored.</param>
    /// <param name="IsCertified">Whether the blob is certified, rather than only registered.</param>
    /// <param name="StatusEvent">The event that led to this status.</param>
    /// <param name="DeletableCounts">The counts of the blob's deletable objects.</param>
    /// <param name="InitialCertifiedEpoch">The epoch of the first certification, or null if the blob is not certified yet.</param>
    public sealed record Permanent(
        Epoch EndEpoch, bool IsCertified, EventId StatusEvent, DeletableCounts DeletableCounts, Epoch? InitialCertifiedEpoch) : BlobStatus;

    /// <summary>Only deletable blob objects exist.</summary>
    /// <param name="InitialCertifiedEpoch">The epoch of the first certification, or null if the blob is not certified yet.</param>
    /// <param name="DeletableCounts">The counts of the blob's deletable objects.</param>
    public sealed record Deletable(Epoch? InitialCertifiedEpoch, DeletableCounts DeletableCounts) : BlobStatus;

    /// <summary>The blob has been certified as inconsistent.</summary>
    /// <param name="Event">The event that marked the blob as invalid.</param>
    public sealed record Invalid(EventId Event) : BlobStatus;
}

/// <summary>The counts of a blob's deletable objects.</summary>
/// <param name="Total">The total number of objects.</param>
/// <param name="Certified">The number of certified objects.</param>
internal readonly record struct DeletableCounts(uint Total, uint Certified);

/// <summary>Identifies an event on the ledger.</summary>
/// <param name="TxDigest">The digest of the transaction, in Base58.</param>
/// <param name="EventSeq">The index of the event in its transaction.</param>
internal readonly record struct EventId(string TxDigest, ulong EventSeq);
