using Walrus.Core.Identifiers;
using Walrus.Core.Slivers;

namespace Walrus.Client.Reading.Compact;

/// <summary>Consecutive rows of a column blob.</summary>
internal readonly record struct RowRange(int First, int Count);

/// <summary>The same rows of several columns of a column blob, in pooled buffers.</summary>
internal sealed class FetchedColumns(RowRange rows) : IDisposable
{
    public RowRange Rows => rows;

    public Dictionary<SliverIndex, FetchedSliver> ByIndex { get; } = [];

    /// <summary>The columns, sorted by index.</summary>
    public Sliver[] Slivers => [.. ByIndex.Values.Select(static column => column.Sliver).OrderBy(static column => column.Index.Value)];

    /// <summary>The bytes that each node has contributed.</summary>
    public ServedTally Served
    {
        get
        {
            ServedTally served = new();
            served.Add(ByIndex.Values);
            return served;
        }
    }

    /// <summary>Releases the columns. The instance can be filled again afterwards.</summary>
    public void Clear()
    {
        ByIndex.Values.DisposeAll();
        ByIndex.Clear();
    }

    public void Dispose() => Clear();
}
