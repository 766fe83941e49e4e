using System.Threading.RateLimiting;
using Walrus.Core.Identifiers;
using Walrus.Http;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Moving;
using Walrus.S3.Model;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Links restored files to the blobs that held them earlier, if those blobs still exist. This avoids storing the files again, because a
/// full server has no space for a second copy.
/// </summary>
internal sealed class BlobReuse(
    CatalogDatabase catalog, ISqlEngine engine, BlobAccount account, ContentReader reader, SpoolSpace space, Func<SliverCensus> startCensus)
{
    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);

    // The catalog can be restored only while all servers are stopped, so each process needs to do this work only once.
    private volatile bool _isDone;

    /// <summary>
    /// Avoids storing restored files again if the nodes still have their original blobs. Call this before packing files or deleting a blob.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (_isDone)
            return;

        using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
        SliverCensus census = startCensus();
        while (await catalog.ReadAsync(db => db.FindFormerBlobAsync(engine)) is { } blob)
        {
            long[] intact = await ListIntactAsync(blob, census, cancellationToken);
            await catalog.WriteAsync(db => db.ReturnToBlobAsync(blob, intact), cancellationToken);
        }

        _isDone = true;
    }

    /// <summary>Lists the restored files that can still be read from their original blob, and so need not be stored again.</summary>
    private async Task<long[]> ListIntactAsync(ObjectId blob, SliverCensus census, CancellationToken cancellationToken)
    {
        if (!account.Holds(blob))
            await account.CatchUpAsync(cancellationToken);
        List<Extent> files = account.Holds(blob) ? await catalog.QueryAsync(db => db.ListFormerExtentsAsync(blob)) : [];

        // Ask the nodes too, because a restored ledger may list a blob that they have already erased.
        if (files is [] || await census.CheckAsync(files[0].Location!.Blob, cancellationToken) is not null)
            return [];
        return await CanReadAsync(files, cancellationToken) ? [.. files.Select(static file => file.Id)] : [];
    }

    private async Task<bool> CanReadAsync(List<Extent> files, CancellationToken cancellationToken)
    {
        try
        {
            await using ExtentDownload download = new(reader, space);
            return await download.ReadAsync(files, cancellationToken) is [];
        }
        catch (SpoolFullException)
        {
            // Treat the blob as unreadable if there is no disk space to download it. Waiting for space could deadlock, because all
            // deletions wait for this check.
            return false;
        }
    }
}
