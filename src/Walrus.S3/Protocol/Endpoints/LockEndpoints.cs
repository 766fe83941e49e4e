using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Walrus.Client.S3;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Proofs;
using Walrus.Runtime.Checkpoints;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>The endpoints for <c>walrus s3 receipt</c> and <c>walrus s3 restore --locked</c>.</summary>
internal sealed class LockEndpoints(
    CatalogDatabase catalog, BlobAccount account, VersionLocker locker, LockedRestore restore, AvailabilityProver prover)
{
    private const int ProofsAtOnce = 64, KeyBytes = 32;

    public async Task GetReceiptAsync(S3Request request)
    {
        ObjectSummary version = request.RequireObject(request.Found.Object).Summary;
        if (!request.Permit.Allows(S3Action.GetObjectRetention))
            throw S3Exception.AccessDenied("A receipt needs s3:GetObjectRetention too.");
        if (version.Attributes.CompliantUntil is not { } until || until <= request.Now)
            throw S3Exception.InvalidRequest("Only a version that is locked in compliance mode has a receipt.");

        await locker.SecureAsync(version, request.Aborted);
        (BlobId[] content, BlobId[] records) = await catalog.ReadAsync(async db => (
            await FindBlobsAsync(db, (await db.FindVersionsAsync([version.Id])).SelectMany(static found => found.Segments)
                .Select(static segment => segment.Extent)),
            await FindBlobsAsync(db, (await db.FindLocksAsync(version.Id)).SelectMany(static row => row.Records))));
        await account.CatchUpAsync(request.Aborted);
        S3ReceiptBody receipt = new(
            S3ReceiptBody.CurrentFormat, request.BucketName, request.Key, version.VersionName, version.Size,
            version.ETag.Trim('"'), until, NamesOf(content), NamesOf(records),
            await ProveAsync([.. content.Union(records)], request.Aborted));
        await request.Response.WriteAsJsonAsync(receipt, S3Json.Default.S3ReceiptBody);

        static string[] NamesOf(BlobId[] blobs) => Array.ConvertAll(blobs, static blob => blob.ToString());
    }

    public async Task RestoreAsync(S3Request request)
    {
        S3LockedRestoreOrder? order;
        try
        {
            order = request.Document is [] ? new() : JsonSerializer.Deserialize(request.Document, S3Json.Default.S3LockedRestoreOrder);
        }
        catch (JsonException exception)
        {
            throw S3Exception.InvalidArgument($"Invalid JSON at {exception.Path}: expected oldKey, before and discardsSnapshot.");
        }

        if (order is not { OldKey: null or { Length: KeyBytes } })
            throw S3Exception.InvalidArgument($"The body must be an object, and its oldKey must have {KeyBytes} bytes.");
        await request.Response.WriteAsJsonAsync(await restore.RunAsync(order, request.Aborted), S3Json.Default.S3LockedRestoreBody);
    }

    public Task GetProgressAsync(S3Request request) =>
        request.Response.WriteAsJsonAsync(new S3RestoreBody(restore.Secured), S3Json.Default.S3RestoreBody);

    private static async Task<BlobId[]> FindBlobsAsync(SqlSession db, IEnumerable<long> extents) =>
    [
        .. (await db.FindExtentsAsync(extents)).OrderBy(static extent => extent.Id)
            .Select(static extent => extent.Location?.Blob ?? throw S3Exception.SlowDown("The version is still being locked.")).Distinct(),
    ];

    /// <summary>
    /// Builds availability proofs. A verifier follows the committees from the genesis only once, so each proof contains only the hand-overs
    /// since the previous proof.
    /// </summary>
    private async Task<byte[][]> ProveAsync(BlobId[] blobs, CancellationToken cancellationToken)
    {
        List<AvailabilityProof> proofs = [];
        try
        {
            foreach (BlobId[] some in blobs.Take(1).Chunk(1).Concat(blobs.Skip(1).Chunk(ProofsAtOnce)))
            {
                Epoch from = proofs is [.., var last] ? last.Checkpoint.Header.Epoch : new Epoch(1);
                AvailabilityProof[] made = await Task.WhenAll(some.Select(blob => prover.ProveAsync(blob, from, cancellationToken)));
                proofs.AddRange(made.OrderBy(static proof => proof.Checkpoint.Header.Height));
            }
        }
        catch (ProofUnavailableException exception)
        {
            throw S3Exception.SlowDown($"The network gives no proof now: {exception.Message}.");
        }

        return proofs.Find(static proof => !(proof.Evidence.Value?.PermanentEnd > proof.Checkpoint.Header.Epoch)) is { } lost
            ? throw S3Exception.ServiceUnavailable($"The ledger does not hold the blob {lost.Evidence.BlobId} as permanent.")
            : [.. proofs.Select(static proof => BcsFormat.ToBytes(proof))];
    }
}
