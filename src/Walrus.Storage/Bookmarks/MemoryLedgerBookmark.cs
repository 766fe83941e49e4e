namespace Walrus.Storage.Bookmarks;

/// <summary>An in-memory bookmark, for use with an in-memory sliver store.</summary>
internal sealed class MemoryLedgerBookmark : ILedgerBookmark
{
    private volatile byte[]? _place;

    /// <inheritdoc/>
    public ValueTask<ReadOnlyMemory<byte>?> ReadAsync(CancellationToken cancellationToken = default) =>
        ValueTask.FromResult(_place is { } place ? (ReadOnlyMemory<byte>?)place : null);

    /// <inheritdoc/>
    public ValueTask WriteAsync(ReadOnlyMemory<byte> place, CancellationToken cancellationToken = default)
    {
        _place = place.ToArray();
        return ValueTask.CompletedTask;
    }
}
