using Walrus.Core.Bcs;

namespace Walrus.Ledger.Stores;

/// <summary>Serializes one kind of value for a store.</summary>
internal sealed record ValueFormat<T>(BcsReader.ElementReader<T> Read, Action<T, BcsWriter> Write);

/// <summary>Wraps a number so that it can be the value of a table or cell.</summary>
internal sealed record Total(ulong Value)
{
    public static readonly ValueFormat<Total> Format = new(static (ref r) => new(r.U64()), static (total, w) => w.U64(total.Value));
}
