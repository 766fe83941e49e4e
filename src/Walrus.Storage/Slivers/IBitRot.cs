namespace Walrus.Storage.Slivers;

/// <summary>A store that can corrupt its own data, for the "bit-rot" development fault.</summary>
internal interface IBitRot
{
    /// <summary>Flips one bit in each stored sliver with probability <paramref name="rate"/>, without updating its checksum.</summary>
    /// <param name="rate">The probability, from 0 to 1.</param>
    /// <param name="seed">The random seed. The same seed damages the same slivers of the same store.</param>
    /// <returns>The number of damaged slivers.</returns>
    ValueTask<int> RotAsync(double rate, int seed, CancellationToken cancellationToken = default);
}

/// <summary>Randomly chooses which slivers to corrupt, and which bit to flip in each.</summary>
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

    /// <summary>Returns all slivers in a deterministic order.</summary>
    public static List<EntryKey> Candidates(IEnumerable<EntryKey> entries) =>
        [.. entries.Where(key => !key.IsMetadata).OrderBy(key => key.Blob).ThenBy(key => key.Slot)];

    /// <summary>Decides whether to corrupt the next sliver and, if so, which byte and bit to flip.</summary>
    public bool TryDraw(int length, out int index, out byte mask)
    {
        bool rots = _random.NextDouble() < _rate && length > 0;
        index = rots ? _random.Next(length) : 0;
        mask = (byte)(1 << _random.Next(8));
        return rots;
    }
}
