using Walrus.Client.Quilts;
using Walrus.Client.Reading;
using Walrus.Core.Identifiers;

namespace Walrus.Gateway.Payments;

/// <summary>A read that has been paid for. Disposing it credits any undelivered bytes back to the reader.</summary>
internal sealed class PaidRead(ReaderAccount? account, ulong bytes) : IDisposable
{
    private readonly List<(Func<long> HandedOut, ServedTally Served)> _reads = [];
    private ReaderAccount? _open = account;

    /// <summary>A read that is free of charge.</summary>
    public static PaidRead Free { get; } = new(null, 0);

    /// <summary>Counts the bytes that <paramref name="read"/> delivers, and the bytes that the nodes serve for it.</summary>
    public BlobRead Count(BlobRead read)
    {
        Count(() => read.HandedOut, read.Served);
        return read;
    }

    /// <summary>Counts the bytes that are delivered and served for a file in a quilt.</summary>
    public QuiltFileRead Count(QuiltFileRead read)
    {
        Count(() => read.HandedOut, read.Served);
        return read;
    }

    /// <summary>Counts the bytes that are delivered and served for any other content.</summary>
    public void Count(Func<long> handedOut, ServedTally served)
    {
        if (_open is not null)
            _reads.Add((handedOut, served));
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _open, null) is not { } open)
            return;
        ulong delivered = (ulong)_reads.Sum(static read => read.HandedOut());
        Dictionary<ObjectId, long> served = [];
        foreach ((ObjectId node, long count) in _reads.SelectMany(static read => read.Served.Bytes))
            served[node] = served.GetValueOrDefault(node) + count;
        open.Close(bytes - Math.Min(bytes, delivered), served);
    }
}
