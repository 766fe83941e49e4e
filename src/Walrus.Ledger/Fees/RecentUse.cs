namespace Walrus.Ledger.Fees;

/// <summary>Tracks the paid units of the latest blocks for display. No rule depends on these values.</summary>
internal sealed class RecentUse
{
    private const int Blocks = 32;

    private readonly Queue<ulong> _units = new(Blocks);
    private ulong _sum;

    public ulong Average => _units.Count == 0 ? 0 : _sum / (ulong)_units.Count;

    public void Add(ulong units)
    {
        if (_units.Count == Blocks)
            _sum -= _units.Dequeue();
        _units.Enqueue(units);
        _sum += units;
    }
}
