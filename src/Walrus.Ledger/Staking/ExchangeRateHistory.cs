using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Staking;

/// <summary>An immutable list of a pool's exchange rates, one for each epoch that the pool advanced to (control plane 3.4).</summary>
internal sealed class ExchangeRateHistory
{
    public static readonly ExchangeRateHistory None = new([]);

    private readonly ImmutableArray<(Epoch Epoch, ExchangeRate Rate)> _rates;

    private ExchangeRateHistory(ImmutableArray<(Epoch Epoch, ExchangeRate Rate)> rates) => _rates = rates;

    /// <summary>The rates, by epoch.</summary>
    public IReadOnlyList<(Epoch Epoch, ExchangeRate Rate)> All => _rates;

    /// <summary>Returns a copy with the rate appended. The epoch must be later than all existing epochs.</summary>
    public ExchangeRateHistory With(Epoch epoch, ExchangeRate rate) => new(_rates.Add((epoch, rate)));

    /// <summary>
    /// Returns the latest rate between <paramref name="first"/> and <paramref name="epoch"/>, or the flat rate if there is none.
    /// </summary>
    public ExchangeRate At(Epoch epoch, Epoch first)
    {
        int low = 0;
        int high = _rates.Length;
        while (low < high)
        {
            int middle = (low + high) / 2;
            if (_rates[middle].Epoch <= epoch)
                low = middle + 1;
            else
                high = middle;
        }

        return low > 0 && _rates[low - 1].Epoch >= first ? _rates[low - 1].Rate : ExchangeRate.Flat;
    }

    public void Write(BcsWriter writer) => writer.Vector(_rates, static (w, entry) =>
    {
        w.U32(entry.Epoch.Value);
        entry.Rate.Write(w);
    });

    public static ExchangeRateHistory Read(ref BcsReader reader) => new([.. reader.Vector(
        static (ref BcsReader r) => (new Epoch(r.U32()), ExchangeRate.Read(ref r)), minimumSize: 20)]);
}
