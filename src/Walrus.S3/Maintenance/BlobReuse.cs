using System.Threading.RateLimiting;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Http;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance.Moving;
using Walrus.S3.Model;
using Walrus.Storage.Spooling;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Links restored files to the blobs that held them earlier, if those blobs can still be read. This avoids storing the files again, because
/// a full server has no space for a second copy, and people link to the blobs of public files.
/// </summary>
internal sealed class BlobReuse(
    CatalogDatabase catalog, ISqlEngine engine, BlobAccount account, ContentReader reader, SpoolSpace space, Func<SliverCensus> startCensus,
    NetworkClock clock)
{
    // How long packing waits for a blob that is neither readable nor known to be lost. Its files are only in the database meanwhile.
    private static readonly TimeSpan Patience = TimeSpan.FromHours(1);

    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);
    private DateTimeOffset? _uncertainSince;

    /// <summary>
    /// Returns restored files to their blobs. The result is false if the nodes cannot yet tell about some blob, which the next call asks
    /// about again. No blob may be deleted until then.
    /// </summary>
    public async Task<bool> TrySettleAsync(CancellationToken cancellationToken) => await RunAsync(cancellationToken) is null;

    /// <summary>Like <see cref="TrySettleAsync"/>, but returns whether the files that are left may be stored again.</summary>
    public async Task<bool> MayPackAsync(CancellationToken cancellationToken) =>
        await RunAsync(cancellationToken) is not { } since || clock.GetUtcNow() - since >= Patience;

    /// <summary>Returns the time since which some blob's state has been unknown, or null if there is no such blob.</summary>
    private async Task<DateTimeOffset?> RunAsync(CancellationToken cancellationToken)
    {
        if (await FindNextAsync(after: null) is null)
            return null;

        using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
        SliverCensus census = startCensus();
        bool isSettled = true;
        for (ObjectId? last = null; await FindNextAsync(last) is { } blob; last = blob)
        {
            if (await ListIntactAsync(blob, census, cancellationToken) is { } intact)
                await catalog.WriteAsync(db => db.ReturnToBlobAsync(blob, intact), cancellationToken);
            else
                isSettled = false;
        }

        return _uncertainSince = isSettled ? null : _uncertainSince ?? clock.GetUtcNow();

        Task<ObjectId?> FindNextAsync(ObjectId? after) => catalog.ReadAsync(db => db.FindFormerBlobAsync(engine, after));
    }

    /// <summary>Lists the restored files that can still be read from their original blob. Returns null if that is not known yet.</summary>
    private async Task<long[]?> ListIntactAsync(ObjectId blob, SliverCensus census, CancellationToken cancellationToken)
    {
        if (!account.Holds(blob))
            await account.CatchUpAsync(cancellationToken);
        List<Extent> files = account.Holds(blob) ? await catalog.QueryAsync(db => db.ListFormerExtentsAsync(blob)) : [];

        // Ask the nodes too, because a restored ledger may list a blob that they have already erased. A blob that only lacks some shards
        // will be healed.
        if (files is [] || await census.CheckAsync(files[0].Location!.Blob, cancellationToken) is { IsLost: true })
            return [];

        try
        {
            await using ExtentDownload download = new(reader, space);
            return await download.ReadAsync(files, cancellationToken) is [] ? [.. files.Select(static file => file.Id)] : null;
        }
        catch (SpoolFullException)
        {
            // Treat the blob as lost if there is no disk space to download it. Waiting for space could deadlock, because all deletions
            // wait for this check.
            return [];
        }
    }
}
