using System.Globalization;
using Microsoft.AspNetCore.Http;
using Walrus.Client.Http;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Gateway.Http;
using Walrus.Gateway.Payments;
using Walrus.Ledger.Objects;

namespace Walrus.Gateway.Aggregating;

/// <summary>Serves a blob or a range of it, by blob id or by object id (HTTP API 4.2, 4.4).</summary>
internal sealed class BlobEndpoints(Aggregator aggregator, BlobDelivery delivery, AttributeHeaders allowed)
{
    /// <summary><c>GET /v1/blobs/{blob_id}</c>.</summary>
    public Task ReadAsync(HttpContext http, IDisposable pass)
    {
        BlobId blob = http.BlobId("blob_id");
        return SendAsync(http, blob, ReadCheck(http), [], pass);
    }

    /// <summary><c>GET /v1/blobs/by-object-id/{object_id}</c>.</summary>
    public async Task ReadObjectAsync(HttpContext http, IDisposable pass)
    {
        ObjectId id = http.ObjectId("object_id");
        ConsistencyCheck check = ReadCheck(http);
        BlobObject found = await aggregator.FindObjectAsync(id, http.RequestAborted)
            ?? throw Refusals.BlobNotFound($"the ledger has no blob object {id}");
        await SendAsync(http, found.BlobId, check, found.Attributes?.Pairs ?? [], pass);
    }

    private static ConsistencyCheck ReadCheck(HttpContext http) => ConsistencyQuery.Read(new QueryReader(http.Request.Query));

    private async Task SendAsync(
        HttpContext http, BlobId blob, ConsistencyCheck check, IEnumerable<KeyValuePair<string, string>> attributes, IDisposable pass)
    {
        string tag = blob.ToString();
        await aggregator.RequireCertifiedAsync(blob, http.RequestAborted);
        if (await ReadHeaders.TryEndAsync(http, tag, takesRanges: true))
            return;
        VerifiedBlobMetadata metadata = await aggregator.FindAsync(blob, http.RequestAborted);
        long size = metadata.UnencodedLength;
        if (!RangeHeader.TryRead(http.Request, tag, size, out ByteRange? part))
        {
            await RangeHeader.RefuseAsync(http, size);
            return;
        }

        await delivery.SendAsync(http, metadata, part, check, Announce, pass);

        void Announce()
        {
            ReadHeaders.SetValidators(http.Response, tag, takesRanges: true);
            RangeHeader.Announce(http.Response, part, size);
            ReadHeaders.SetContent(http, part?.Length ?? size, allowed, attributes);
            if (http.Request.Query["download"] == "true")
                ReadHeaders.SetAttachment(http.Response.Headers);
        }
    }
}

/// <summary>
/// <c>GET /v1/blobs/{blob_id}/byte-range?start=S&amp;length=L</c>: returns a range of a blob as a complete response (HTTP API 4.3).
/// </summary>
internal sealed class ByteRangeEndpoint(Aggregator aggregator, BlobDelivery delivery, AttributeHeaders allowed)
{
    public async Task ReadAsync(HttpContext http, IDisposable pass)
    {
        BlobId blob = http.BlobId("blob_id");
        QueryReader query = new(http.Request.Query);
        ulong start = Require(query, "start"), length = Require(query, "length");
        await aggregator.RequireCertifiedAsync(blob, http.RequestAborted);
        string tag = string.Create(CultureInfo.InvariantCulture, $"{blob}-{start}-{length}");
        VerifiedBlobMetadata metadata = await aggregator.FindAsync(blob, http.RequestAborted);
        ulong size = (ulong)metadata.UnencodedLength;
        if (length == 0 || start > size || length > size - start)
            throw new RefusalException(
                ErrorStatus.InvalidArgument, "INVALID_BYTE_RANGE",
                $"{length} bytes at offset {start} exceed the blob's size of {size}");
        if (await ReadHeaders.TryEndAsync(http, tag, takesRanges: false))
            return;
        await delivery.SendAsync(http, metadata, new ByteRange((long)start, (long)length), ConsistencyCheck.Default, Announce, pass);

        void Announce()
        {
            ReadHeaders.SetValidators(http.Response, tag, takesRanges: false);
            ReadHeaders.SetContent(http, (long)length, allowed, []);
        }
    }

    private static ulong Require(QueryReader query, string name) =>
        query.LongNumber(name) ?? throw RefusalException.Malformed($"query parameter '{name}' is missing");
}

/// <summary><c>GET /v1alpha/blobs/{blob_id}/stream</c>: streams a blob while it is still being fetched (HTTP API 4.7).</summary>
internal sealed class StreamEndpoint(Aggregator aggregator, BlobDelivery delivery, AttributeHeaders allowed)
{
    public async Task ReadAsync(HttpContext http, IDisposable pass)
    {
        BlobId blob = http.BlobId("blob_id");
        await aggregator.RequireCertifiedAsync(blob, http.RequestAborted);
        if (await ReadHeaders.TryEndAsync(http, blob.ToString(), takesRanges: false))
            return;
        try
        {
            VerifiedBlobMetadata metadata = await aggregator.FindAsync(blob, http.RequestAborted);
            await delivery.SendAsync(http, metadata, null, ConsistencyCheck.Skip, () => Announce(http, metadata), pass);
        }
        catch (BlobUnavailableException ex) when (!http.Response.HasStarted)
        {
            throw new RefusalException(ErrorStatus.Internal, "SLIVER_RETRIEVAL_FAILED", ex.Message);
        }
    }

    private void Announce(HttpContext http, VerifiedBlobMetadata metadata)
    {
        ReadHeaders.SetValidators(http.Response, metadata.BlobId.ToString(), takesRanges: false);
        ReadHeaders.SetContent(http, metadata.UnencodedLength, allowed, []);
        http.Response.Headers["x-walrus-streaming"] = "true";
    }
}

/// <summary>Sends blobs to clients. The response headers are set only after the read has been paid for and opened.</summary>
internal sealed class BlobDelivery(Aggregator aggregator, ReadPayments payments)
{
    /// <summary>Sends a blob, or a range of it. <c>HEAD</c> requests are free.</summary>
    /// <param name="part">The range to send, or null for the whole blob.</param>
    /// <param name="check">The consistency check to apply when the whole blob is read.</param>
    /// <param name="announce">Sets the status and headers. It is called once the first bytes are ready to be sent.</param>
    /// <param name="pass">The concurrency permit, which is released before the body is sent.</param>
    public async Task SendAsync(
        HttpContext http, VerifiedBlobMetadata metadata, ByteRange? part, ConsistencyCheck check, Action announce, IDisposable pass)
    {
        bool isWanted = !HttpMethods.IsHead(http.Request.Method);
        long length = part?.Length ?? metadata.UnencodedLength;
        // Wait before taking payment, so that a paused read does not use up its voucher.
        await aggregator.WaitForChallengeAsync(metadata.BlobId, http.RequestAborted);
        using PaidRead paid = isWanted ? await payments.AdmitAsync(http.Request, length, http.RequestAborted) : PaidRead.Free;
        await using BlobRead read = paid.Count(await aggregator.OpenAsync(metadata, part, check, http.RequestAborted));
        announce();
        // The client determines the speed from here on. Release the permit so that slow clients do not block other reads.
        pass.Dispose();
        if (isWanted)
            await read.CopyToAsync(http.Response.BodyWriter, http.RequestAborted);
    }
}
