using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Fees;

/// <summary>The amount by which the usage of each resource exceeds its target.</summary>
internal sealed record Excesses(ulong Units, ulong StateBytes, ulong RenewalBytes)
{
    public static Excesses Read(ref BcsReader reader) => new(reader.U64(), reader.U64(), reader.U64());

    public void Write(BcsWriter writer)
    {
        writer.U64(Units);
        writer.U64(StateBytes);
        writer.U64(RenewalBytes);
    }
}

/// <summary>Records that a blob or pool has used the renewal lane.</summary>
/// <param name="Until">The end epoch before that renewal. The blob or pool may use the lane again from this epoch on.</param>
internal sealed record RenewalMark(Epoch Until)
{
    public static RenewalMark Read(ref BcsReader reader) => new(new Epoch(reader.U32()));

    public void Write(BcsWriter writer) => writer.U32(Until.Value);
}

/// <summary>The fee-related part of the state. It is included in snapshots and hashes only while fees are charged.</summary>
internal sealed class FeeState(FeeState? parent = null) : ILayer
{
    public Cell<Excesses> Excess { get; } = parent is null ? new(new Excesses(0, 0, 0)) : new(parent.Excess);

    /// <summary>
    /// Records which blob objects, shared blobs and pools have used the renewal lane. Expired entries are ignored until they are removed.
    /// </summary>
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

    /// <summary>Writes the values one at a time, and yields the writer's length after each one.</summary>
    public IEnumerable<int> Write(BcsWriter writer, Epoch now)
    {
        Excess.Value.Write(writer);
        writer.U32((uint)Renewed.Unordered().Count(entry => entry.Value.Until > now));
        foreach ((ObjectId id, RenewalMark mark) in Renewed.Ascending().Where(entry => entry.Value.Until > now))
        {
            writer.Value(id);
            mark.Write(writer);
            yield return writer.Written.Length;
        }
    }

    /// <summary>Reads the serialized values into the bottom layer.</summary>
    public void Read(ValueSource source)
    {
        Excess.Value = source.Next(Excesses.Read);
        foreach ((ObjectId id, RenewalMark mark) in source.Table(ReadMark))
            Renewed.Set(id, mark);
    }

    private static (ObjectId, RenewalMark) ReadMark(ref BcsReader reader) => (ObjectId.Read(ref reader), RenewalMark.Read(ref reader));
}
