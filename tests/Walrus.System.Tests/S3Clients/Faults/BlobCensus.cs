using System.Text.Json;
using Walrus.Client.Ledger;
using Walrus.System.Tests.S3Clients.Places;

namespace Walrus.System.Tests.S3Clients.Faults;

/// <summary>A blob that holds part of an object. If the blob is a quilt, the patch identifies the file in it.</summary>
internal sealed record Piece(string Blob, string? Patch);

/// <summary>
/// Compares the blobs that the S3 account pays for with the blobs that objects reference. It queries the ledger and the nodes rather than
/// S3's own records.
/// </summary>
internal static class BlobCensus
{
    /// <summary>
    /// Runs the check and returns a summary. <paramref name="locked"/> contains the blobs listed in the receipts of locked versions.
    /// </summary>
    public static async Task<string> CheckAsync(Place place, IReadOnlyCollection<Piece> pieces, IReadOnlySet<string> locked)
    {
        List<LedgerBlob> owned = await new OwnedObjects(place.Ledger, place.Account).GetBlobsAsync().ToListAsync();
        int snapshots = owned.RemoveAll(static blob => blob.Attributes.Any(static attribute => attribute.Key == "s3-snapshot"));
        Assert.Equal(
            locked.Order(), owned.Where(static blob => !blob.Deletable).Select(static blob => blob.BlobId.ToString()).Distinct().Order());
        int permanent = owned.RemoveAll(static blob => !blob.Deletable);
        ILookup<string, string?> named = pieces.Where(piece => !locked.Contains(piece.Blob))
            .ToLookup(static piece => piece.Blob, static piece => piece.Patch);
        Assert.NotEqual(0, snapshots);
        Assert.All(owned, blob => Assert.True(named.Contains(blob.BlobId.ToString()), "No key names this blob."));
        Assert.Equal(named.Select(static blob => blob.Key).Order(), owned.Select(static blob => blob.BlobId.ToString()).Order());

        List<double> shares = [];
        foreach (IGrouping<string, string?> quilt in named.Where(static blob => blob.First() is not null))
            shares.Add(await MeasureLiveShareAsync(place.Gateway, quilt));
        Assert.InRange(shares.Min(), 0.5, 1);
        return $"{pieces.Count} pieces in {owned.Count} blobs; {shares.Count} are quilts, at least {shares.Min():P0} alive; "
            + $"{permanent} permanent blobs; {snapshots} blobs of snapshots";
    }

    private static async Task<double> MeasureLiveShareAsync(HttpClient gateway, IGrouping<string, string?> quilt)
    {
        JsonElement[] index = (await gateway.GetFromJsonAsync<JsonElement[]>($"/v1/quilts/{quilt.Key}/patches"))!;
        if (index.Length == quilt.Count())
            return 1;

        (bool IsNamed, int Length)[] files = await Task.WhenAll(
            index.Select(static file => file.GetProperty("patch_id").GetString()).Select(
                async patch => (quilt.Contains(patch), (await gateway.GetByteArrayAsync($"/v1/blobs/by-quilt-patch-id/{patch}")).Length)));
        return files.Where(static file => file.IsNamed).Sum(static file => (double)file.Length) / files.Sum(static file => file.Length);
    }
}
