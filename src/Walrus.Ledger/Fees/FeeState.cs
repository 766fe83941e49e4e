using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Fees;

/// <summary>How far use is ahead of each target.</summary>
internal sealed record Excesses(ulong Units, ulong StateBytes, ulong RenewalBytes);

/// <summary>A blob or pool has had its renewal.</summary>
/// <param name="Until">Its end before that renewal. It may have another from this epoch on.</param>
internal sealed record RenewalMark(Epoch Until);

/// <summary>The part of the state that fees keep. It is in snapshots and hashes only while fees are charged.</summary>
internal sealed class FeeState(FeeState? parent = null) : ILayer
{
    public Cell<Excesses> Excess { get; } = parent is null ? new(new Excesses(0, 0, 0)) : new(parent.Excess);

    /// <summary>By the id of the blob object, shared blob or pool.</summary>
    public Table<ObjectId, RenewalMark> Renewed { get; } = new(parent?.Renewed);

    public void Commit()
    {
        Excess.Commit();
        Renewed.Commit();
    }

    public void Clear()
    {
        Excess.Clear();
        Renewed.Clear();
    }

    /// <summary>Appends value by value, and says after each how many bytes there are.</summary>
    public IEnumerable<int> Write(BcsWriter writer)
    {
        writer.U64(Excess.Value.Units);
        writer.U64(Excess.Value.StateBytes);
        writer.U64(Excess.Value.RenewalBytes);
        IReadOnlyList<KeyValuePair<ObjectId, RenewalMark>> marks = Renewed.Sorted();
        writer.U32((uint)marks.Count);
        foreach ((ObjectId id, RenewalMark mark) in marks)
        {
            writer.Value(id);
            writer.U32(mark.Until.Value);
            yield return writer.Written.Length;
        }
    }

    /// <summary>Fills the bottom layer with what was written.</summary>
    public void Read(ValueSource source)
    {
        Excess.Value = source.Next(static (ref BcsReader r) => new Excesses(r.U64(), r.U64(), r.U64()));
        foreach ((ObjectId id, uint until) in source.Table(static (ref BcsReader r) => (ObjectId.Read(ref r), r.U32())))
            Renewed.Set(id, new RenewalMark(new Epoch(until)));
    }
}
