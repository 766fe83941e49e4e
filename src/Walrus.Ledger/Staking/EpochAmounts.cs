using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Staking;

/// <summary>An immutable map of amounts by the epoch in which they take effect (control plane 3.2). Zero amounts have no entry.</summary>
internal sealed class EpochAmounts
{
    public static readonly EpochAmounts None = new(ImmutableSortedDictionary<Epoch, ulong>.Empty);

    private readonly ImmutableSortedDictionary<Epoch, ulong> _amounts;

    private EpochAmounts(ImmutableSortedDictionary<Epoch, ulong> amounts) => _amounts = amounts;

    public bool IsEmpty => _amounts.IsEmpty;

    public EpochAmounts Add(Epoch epoch, ulong amount) => With(epoch, _amounts.GetValueOrDefault(epoch) + amount);

    public EpochAmounts Subtract(Epoch epoch, ulong amount) => With(epoch, _amounts.GetValueOrDefault(epoch) - amount);

    /// <summary>Returns the entries up to and including <paramref name="epoch"/>.</summary>
    public IEnumerable<KeyValuePair<Epoch, ulong>> UpTo(Epoch epoch) => IsEmpty ? [] : _amounts.TakeWhile(entry => entry.Key <= epoch);

    /// <summary>Returns the sum of the entries up to and including <paramref name="epoch"/>.</summary>
    public ulong SumUpTo(Epoch epoch)
    {
        ulong sum = 0;
        if (IsEmpty)
            return sum;
        foreach ((Epoch from, ulong amount) in _amounts)
        {
            if (from > epoch)
                break;
            sum += amount;
        }

        return sum;
    }

    public EpochAmounts After(Epoch epoch) => new(_amounts.RemoveRange(UpTo(epoch).Select(static entry => entry.Key)));

    public void Write(BcsWriter writer) => writer.Vector(_amounts, static (w, entry) =>
    {
        w.U32(entry.Key.Value);
        w.U64(entry.Value);
    });

    public static EpochAmounts Read(ref BcsReader reader) => new(reader.Vector(
        static (ref BcsReader r) => KeyValuePair.Create(new Epoch(r.U32()), r.U64()), minimumSize: 12).ToMap());

    private EpochAmounts With(Epoch epoch, ulong amount) =>
        new(amount == 0 ? _amounts.Remove(epoch) : _amounts.SetItem(epoch, amount));
}
