using Walrus.Core.Identifiers;

namespace Walrus.Grains.Ledger;

/// <summary>
/// Refuses a payment for a blob that was planned without knowledge of the same account's previous payment for it. A gateway that takes over
/// a store cannot see a registration that is still on its way; the orderer sees both. Not thread-safe.
/// </summary>
/// <param name="capacity">Payments remembered. Plans older than a forgotten payment, or than this orderer, are refused.</param>
internal sealed class PaymentFences(int capacity = 50_000)
{
    private readonly Dictionary<(Address, BlobId), long> _paidAt = [];
    private readonly HashSet<(Address, BlobId)> _inBlock = [];
    private long? _knownSince;

    /// <summary>Starts the block that follows <paramref name="head"/> journal entries.</summary>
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

    /// <summary>Marks a payment that has passed, but is in no block yet.</summary>
    public void KeepOpen(Address sender, BlobId blob) => _inBlock.Add((sender, blob));

    /// <summary>Records a payment for the current block, unless its plan is stale.</summary>
    public bool TryPass(Address sender, BlobId blob, long plannedAt) =>
        plannedAt >= _knownSince && plannedAt >= _paidAt.GetValueOrDefault((sender, blob)) && _inBlock.Add((sender, blob));
}
