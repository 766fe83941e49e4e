using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Snapshots;
using Walrus.Ledger.State;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Stores;

/// <summary>Keeps recent effects in a store. Each key starts with the expiry, so an epoch's effects are deleted as a range.</summary>
internal sealed class StoredTransactions : IRecentTransactions
{
    private static readonly KeyFormat<(Epoch, ulong)> ByNumber = KeyFormats.Epoch.Then(KeyFormats.U64);
    private static readonly KeyFormat<(Epoch, Bytes32)> ByDigest = KeyFormats.Epoch.Then(KeyFormats.Hash);

    private readonly Table<Epoch, Total> _counts = new();
    private readonly StoreSession _session;

    public StoredTransactions(StoreSession session)
    {
        _session = session;
        session.Mirror(Section.EffectCounts, _counts, KeyFormats.Epoch, Total.Format);
    }

    public ReadOnlySpan<byte> Find(TransactionDigest digest)
    {
        _session.RequireIntact();
        foreach ((Epoch expiry, _) in _counts.Unordered())
        {
            if (_session.Find(ByDigest.Encode(Section.EffectsByDigest, (expiry, digest.Bytes))) is { } number)
                return _session.Get(ByNumber.Encode(Section.Effects, (expiry, _session.Decode(number, Total.Format).Value)));
        }

        return [];
    }

    public void Add(Epoch expiry, TransactionEffects effects)
    {
        Total number = _counts.Find(expiry) ?? new Total(0);
        _session.Put(ByNumber.Encode(Section.Effects, (expiry, number.Value)), BcsFormat.ToBytes(effects));
        _session.Put(ByDigest.Encode(Section.EffectsByDigest, (expiry, effects.Digest.Bytes)), number, Total.Format);
        _counts.Set(expiry, new Total(number.Value + 1));
        _session.CountChange();
    }

    public void DropExpired(Epoch now)
    {
        foreach ((Epoch expiry, _) in _counts.Sorted().Where(entry => entry.Key < now))
        {
            Delete(Section.Effects, expiry);
            Delete(Section.EffectsByDigest, expiry);
            _counts.Remove(expiry);
        }
    }

    public IReadOnlyList<RememberedEffects> List() =>
        [.. _counts.Sorted().Select(entry => new RememberedEffects(entry.Key, (int)entry.Value.Value, Read(entry.Key, entry.Value.Value)))];

    private IEnumerable<ReadOnlyMemory<byte>> Read(Epoch expiry, ulong count)
    {
        ulong found = 0;
        foreach ((_, byte[] effects) in _session.Scan(Section.Effects, ByNumber, (expiry, 0UL), (expiry, count - 1)))
        {
            found++;
            yield return effects;
        }

        if (found != count)
            throw _session.Unusable($"it has {found} of the {count} effects that expire with epoch {expiry}");
    }

    private void Delete(Section section, Epoch expiry) =>
        _session.DeleteRange(KeyFormats.Epoch.Encode(section, expiry), KeyFormats.Epoch.Encode(section, expiry.Plus(1)));
}
