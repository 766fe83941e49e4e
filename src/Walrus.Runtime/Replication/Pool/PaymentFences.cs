using Walrus.Core.Identifiers;

namespace Walrus.Runtime.Replication.Pool;

/// <summary>
/// Rejects a payment for a blob if it was planned without knowledge of the same account's previous payment for that blob. A gateway that
/// takes over a store cannot see a registration that is still in flight, but the orderer sees both. This class is not thread-safe.
/// </summary>
/// <param name="capacity">
/// The number of payments to remember. Plans that are older than a forgotten payment, or than this orderer, are rejected.
/// </param>
internal sealed class PaymentFences(int capacity = 50_000)
{
    private readonly Dictionary<(Address, BlobId), long> _paidAt = [];
    private readonly HashSet<(Address, BlobId)> _inBlock = [];
    private long? _knownSince;

    /// <summary>Starts a new block at journal position <paramref name="head"/>.</summary>
    public void StartBlock(long head)
    {
        foreach ((Address, BlobId) payment in _inBlock)
            _paidAt[payment] = head;
        _inBlock.Clear();
        if (_knownSince is not null && _paidAt.Count <= capacity)
            return;
        _paidAt.Clear();
        _knownSince = head;
    }

    /// <summary>Marks a payment that has passed its fence but is not in a block yet.</summary>
    public void KeepOpen(Address sender, BlobId blob) => _inBlock.Add((sender, blob));

    /// <summary>Records a payment for the current block, unless its plan is stale.</summary>
    public bool TryPass(Address sender, BlobId blob, long plannedAt) =>
        plannedAt >= _knownSince && plannedAt >= _paidAt.GetValueOrDefault((sender, blob)) && _inBlock.Add((sender, blob));
}
