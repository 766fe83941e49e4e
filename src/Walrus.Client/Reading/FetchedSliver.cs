using Walrus.Client.Committees;
using Walrus.Core.Slivers;

namespace Walrus.Client.Reading;

/// <summary>A fetched sliver and the pooled buffer that holds it.</summary>
internal sealed class FetchedSliver(IDisposable buffer, Sliver sliver) : IDisposable
{
    private IDisposable? _buffer = buffer;

    public Sliver Sliver => sliver;

    /// <summary>The node that sent the sliver, or null if it was recovered.</summary>
    public CommitteeMember? Node { get; init; }

    public void Dispose() => Interlocked.Exchange(ref _buffer, null)?.Dispose();
}

/// <summary>A reference-counted buffer. Its creator and each sharer must dispose it exactly once to return it to the pool.</summary>
internal sealed class SharedBuffer(IDisposable bytes) : IDisposable
{
    private int _references = 1;

    public SharedBuffer Share()
    {
        Interlocked.Increment(ref _references);
        return this;
    }

    public void Dispose()
    {
        if (Interlocked.Decrement(ref _references) == 0)
            bytes.Dispose();
    }
}

internal static class Disposables
{
    public static void DisposeAll(this IEnumerable<IDisposable> items)
    {
        foreach (IDisposable item in items)
            item.Dispose();
    }
}
