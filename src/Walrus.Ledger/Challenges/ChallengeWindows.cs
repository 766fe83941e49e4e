using System.Numerics;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Challenges;

/// <summary>The windows of one round, sorted by their start. All windows have the same length.</summary>
internal sealed class ChallengeWindows
{
    private readonly ChallengeWindow[] _windows;

    public ChallengeWindows(ChallengeSeed seed, Epoch epoch, ulong eligible, int count)
    {
        BigInteger length = ChallengeWindow.LengthFor(eligible);
        _windows =
            [.. Enumerable.Range(0, count).Select(index => ChallengeWindow.From(seed.WindowStart(epoch, default, (uint)index), length))];
        Array.Sort(_windows, static (left, right) => left.First.CompareTo(right.First));
    }

    public IReadOnlyList<ChallengeWindow> All => _windows;

    /// <summary>
    /// Checks whether an id is in any window. It is enough to test the nearest window that starts at or before the id on the ring.
    /// </summary>
    public bool Contains(Bytes32 id)
    {
        (int low, int high) = (0, _windows.Length);
        while (low < high)
        {
            int middle = low + (high - low) / 2;
            if (_windows[middle].First <= id)
                low = middle + 1;
            else
                high = middle;
        }

        return _windows.Length > 0 && _windows[low == 0 ? ^1 : low - 1].Contains(id);
    }
}
