using Walrus.Ledger;
using Walrus.Ledger.Queries;

namespace Walrus.Runtime.Replication.Replica;

internal static class CertifiedPages
{
    private const int PageSize = 256;

    /// <summary>Lists the blobs that were certified between two event positions. The replica is locked for one page at a time.</summary>
    public static IEnumerable<CertifiedBlob> ListCertified(this LedgerReplica replica, ulong from, ulong until, bool hasColumns = false)
    {
        while (from < until && replica.Read(ReadPage) is [.., var last] page)
        {
            foreach (CertifiedBlob blob in page.TakeWhile(blob => blob.Position < until))
                yield return blob;
            from = last.Position + 1;
        }

        IReadOnlyList<CertifiedBlob> ReadPage(LedgerMachine machine) =>
            hasColumns ? machine.ColumnBlobs(from, PageSize) : machine.CertifiedBlobs(from, PageSize);
    }
}
