using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Fees;

/// <summary>How far use is ahead of each target.</summary>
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

/// <summary>A blob or pool has had its renewal.</summary>
/// <param name="Until">Its end before that renewal. It may have another from this epoch on.</param>
internal sealed record RenewalMark(Epoch Until)
{
    public static RenewalMark Read(ref BcsReader reader) => new(new Epoch(reader.U32()));

    public void Write(BcsWriter writer) => writer.U32(Until.Value);
}

/// <summary>The part of the state that fees keep. It is in snapshots and hashes only while fees are charged.</summary>
internal sealed class FeeState(FeeState? parent = null) : ILayer
{
    public Cell<Excesses> Excess { get; } = parent is null ? new(new Excesses(0, 0, 0)) : new(parent.Excess);

    /// <summary>By the id of the blob object, shared blob or pool. Past marks mean nothing, and linger until they are swept.</summary>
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

    /// <summary>Fills the bottom layer with what was written.</summary>
    public void Read(ValueSource source)
    {
        Excess.Value = source.Next(Excesses.Read);
        foreach ((ObjectId id, RenewalMark mark) in source.Table(ReadMark))
            Renewed.Set(id, mark);
    }

    private static (ObjectId, RenewalMark) ReadMark(ref BcsReader reader) => (ObjectId.Read(ref reader), RenewalMark.Read(ref reader));
}
