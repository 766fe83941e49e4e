using Walrus.Core.Identifiers;
using Walrus.Ledger.Snapshots;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Execution;

/// <summary>Keeps recent effects in memory.</summary>
internal sealed class RecentTransactions : IRecentTransactions
{
    // A transaction expires in this epoch or the next, so there are two archives, or three during an epoch change.
    private readonly SortedList<Epoch, EffectsArchive> _byExpiry = [];

    public IReadOnlyList<RememberedEffects> List() =>
        [.. _byExpiry.Select(static entry => new RememberedEffects(entry.Key, entry.Value.Count, entry.Value.View()))];

    public ReadOnlySpan<byte> Find(TransactionDigest digest)
    {
        for (int i = 0; i < _byExpiry.Count; i++)
        {
            ReadOnlySpan<byte> bytes = _byExpiry.GetValueAtIndex(i).Find(digest);
            if (!bytes.IsEmpty)
                return bytes;
        }

        return [];
    }

    public void Add(Epoch expiry, TransactionEffects effects)
    {
        if (!_byExpiry.TryGetValue(expiry, out EffectsArchive? archive))
            _byExpiry.Add(expiry, archive = new EffectsArchive());
        archive.Add(effects);
    }

    public void DropExpired(Epoch now)
    {
        foreach (Epoch expiry in _byExpiry.Keys.TakeWhile(expiry => expiry < now).ToList())
            _byExpiry.Remove(expiry);
    }
}
