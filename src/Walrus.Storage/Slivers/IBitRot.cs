namespace Walrus.Storage.Slivers;

/// <summary>A store whose bytes can be made to rot: the development fault "bit-rot".</summary>
public interface IBitRot
{
    /// <summary>Flips one bit in each held sliver with probability <paramref name="rate"/>, behind the back of its checksum.</summary>
    /// <param name="rate">0 to 1.</param>
    /// <param name="seed">Draws the slivers and bits; the same seed damages the same slivers of the same store.</param>
    /// <param name="cancellationToken">Stops early.</param>
    /// <returns>How many slivers were damaged.</returns>
    ValueTask<int> RotAsync(double rate, int seed, CancellationToken cancellationToken = default);
}

/// <summary>Draws which slivers rot, and in which bit.</summary>
internal sealed class RotPlan
{
    private readonly Random _random;
    private readonly double _rate;

    public RotPlan(double rate, int seed)
    {
        if (rate is not (>= 0 and <= 1))
            throw new ArgumentOutOfRangeException(nameof(rate), rate, "A rate is from 0 to 1.");
        _rate = rate;
        _random = new Random(seed);
    }

    /// <summary>All slivers in an order that depends on nothing but what is held.</summary>
    public static List<EntryKey> Candidates(IEnumerable<EntryKey> entries) =>
        [.. entries.Where(key => !key.IsMetadata).OrderBy(key => key.Blob).ThenBy(key => key.Slot)];

    /// <summary>Whether the next sliver rots; if so, in which byte and bit.</summary>
    public bool TryDraw(int length, out int index, out byte mask)
    {
        bool rots = _random.NextDouble() < _rate && length > 0;
        index = rots ? _random.Next(length) : 0;
        mask = (byte)(1 << _random.Next(8));
        return rots;
    }
}
