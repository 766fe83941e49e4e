using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.Quilts;
using Walrus.Client.Reading;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Quilts;
using Walrus.Gateway.Http;
using Walrus.Gateway.Payments;

namespace Walrus.Gateway.Aggregating;

/// <summary>Serves the files and the listing of a quilt, reading only the columns that contain them (HTTP API 4.6).</summary>
internal sealed class QuiltEndpoints(Aggregator aggregator, ReadPayments payments, AttributeHeaders allowed)
{
    private const string IdentifierHeader = "X-Quilt-Patch-Identifier";

    /// <summary><c>GET /v1/blobs/by-quilt-patch-id/{patch_id}</c>.</summary>
    public async Task ReadPatchAsync(HttpContext http, IDisposable pass)
    {
        QuiltPatchId patch = http.PatchId("patch_id");
        VerifiedBlobMetadata quilt = await aggregator.FindAsync(patch.Quilt, http.RequestAborted);
        await SendAsync(http, quilt, patch.Columns, pass);
    }

    /// <summary><c>GET /v1/blobs/by-quilt-id/{quilt_id}/{identifier}</c>.</summary>
    public async Task ReadNamedAsync(HttpContext http, IDisposable pass)
    {
        (BlobId id, string identifier) = http.QuiltFile();
        VerifiedBlobMetadata quilt = await aggregator.FindAsync(id, http.RequestAborted);
        QuiltPatch patch = await aggregator.FindFileAsync(quilt, identifier, http.RequestAborted)
            ?? throw NoPatch($"the quilt {id} has no file called '{identifier}'");
        await SendAsync(http, quilt, patch.Columns, pass);
    }

    /// <summary><c>GET /v1/quilts/{quilt_id}/patches</c>.</summary>
    public async Task ListAsync(HttpContext http, IDisposable pass)
    {
        BlobId id = http.BlobId("quilt_id");
        VerifiedBlobMetadata quilt = await aggregator.FindAsync(id, http.RequestAborted);
        QuiltListing listing = await aggregator.ListAsync(quilt, http.RequestAborted);
        if (await ReadHeaders.TryEndAsync(http, id.ToString(), takesRanges: false))
            return;
        byte[] json = WalrusJson.ToUtf8(writer => QuiltJson.WriteListing(writer, id, listing.Index));
        bool isWanted = !HttpMethods.IsHead(http.Request.Method);
        // Names and tags are part of the quilt's content, so reading them is charged too.
        using PaidRead paid = isWanted ? await payments.AdmitAsync(http.Request, json.Length, http.RequestAborted) : PaidRead.Free;
        paid.Count(() => json.Length, listing.Served);
        ReadHeaders.SetValidators(http.Response, id.ToString(), takesRanges: false);
        http.Response.ContentType = WalrusJson.MediaType;
        http.Response.ContentLength = json.Length;
        pass.Dispose();
        if (isWanted)
            await http.Response.Body.WriteAsync(json, http.RequestAborted);
    }

    private async Task SendAsync(HttpContext http, VerifiedBlobMetadata quilt, QuiltColumns columns, IDisposable pass)
    {
        using QuiltFileRead file = await OpenAsync(quilt, columns, isPart: http.Request.Headers.Range.Count > 0, http.RequestAborted);
        string tag = quilt.BlobId.ToString();
        if (await ReadHeaders.TryEndAsync(http, tag, takesRanges: true))
            return;
        long size = file.Length;
        if (!RangeHeader.TryRead(http.Request, tag, size, out ByteRange? part))
        {
            await RangeHeader.RefuseAsync(http, size);
            return;
        }

        bool isWanted = !HttpMethods.IsHead(http.Request.Method);
        using PaidRead paid = isWanted ? await payments.AdmitAsync(http.Request, part?.Length ?? size, http.RequestAborted) : PaidRead.Free;
        paid.Count(file);
        if (isWanted && part is { } range)
            await file.SelectAsync(range, http.RequestAborted);
        ReadHeaders.SetValidators(http.Response, tag, takesRanges: true);
        RangeHeader.Announce(http.Response, part, size);
        if (HeaderText.IsValue(file.Identifier))
            http.Response.Headers[IdentifierHeader] = file.Identifier;
        ReadHeaders.SetContent(http, part?.Length ?? size, allowed, file.Tags.Entries);
        pass.Dispose();
        if (isWanted)
            await file.CopyToAsync(http.Response.Body, http.RequestAborted);
    }

    private async Task<QuiltFileRead> OpenAsync(
        VerifiedBlobMetadata quilt, QuiltColumns columns, bool isPart, CancellationToken cancellationToken)
    {
        try
        {
            return await aggregator.OpenFileAsync(quilt, columns, isPart, cancellationToken);
        }
        catch (InvalidQuiltException exception)
        {
            throw NoPatch(exception.Message);
        }
    }

    private static RefusalException NoPatch(string message) => new(ErrorStatus.NotFound, "QUILT_PATCH_NOT_FOUND", message);
}
