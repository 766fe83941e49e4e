using Walrus.Grains.Ledger;
using Walrus.Ledger;
using Walrus.Ledger.Queries;

namespace Walrus.Dashboard.Watching;

/// <summary>
/// Adds up the sizes of the certified blobs before encoding, because the ledger only has a total of encoded bytes. New blobs are added
/// as they come. When one is deleted or expires, all are counted again, a page at a time, so that the ledger is never locked for long.
/// </summary>
internal sealed class UserBytes
{
    public const int PageSize = 500;

    private readonly Lock _lock = new();
    private (ulong Next, long Blobs, ulong Bytes) _tally;
    private ulong? _total;

    /// <summary>Counts up to so many more blobs, and returns the last complete total; null before the first.</summary>
    public ulong? Count(LedgerReplica replica, int maxBlobs)
    {
        lock (_lock)
        {
            bool isDone = false;
            for (int counted = 0; counted < maxBlobs && !isDone; counted += PageSize)
                isDone = replica.Read(CountPage);
            return _total;
        }
    }

    /// <summary>Returns whether the total is now exact.</summary>
    private bool CountPage(LedgerMachine machine)
    {
        IReadOnlyList<CertifiedBlob> page = machine.CertifiedBlobs(_tally.Next, PageSize);
        foreach (CertifiedBlob blob in page)
            _tally = (blob.Position + 1, _tally.Blobs + 1, _tally.Bytes + machine.RegistrationsOf(blob.BlobId).FirstOrDefault().Size);
        if (page.Count == PageSize)
            return false;
        // Blobs may vanish during every count of a busy network, so an inexact total is kept until there is a better one.
        _total = _tally.Bytes;
        if (_tally.Blobs == machine.CertifiedCount)
            return true;
        _tally = default;
        return false;
    }
}
