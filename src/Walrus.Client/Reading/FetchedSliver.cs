using Walrus.Core.Slivers;

namespace Walrus.Client.Reading;

/// <summary>A fetched sliver and the pooled buffer that holds it.</summary>
internal sealed class FetchedSliver(IDisposable buffer, Sliver sliver) : IDisposable
{
    private IDisposable? _buffer = buffer;

    public Sliver Sliver => sliver;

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
