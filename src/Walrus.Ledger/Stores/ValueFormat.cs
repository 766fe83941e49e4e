using Walrus.Core.Bcs;

namespace Walrus.Ledger.Stores;

/// <summary>How a store holds one kind of value.</summary>
internal sealed record ValueFormat<T>(BcsReader.ElementReader<T> Read, Action<T, BcsWriter> Write);

/// <summary>A number as the value of a table or cell.</summary>
internal sealed record Total(ulong Value)
{
    public static readonly ValueFormat<Total> Format = new(static (ref r) => new(r.U64()), static (total, w) => w.U64(total.Value));
}
