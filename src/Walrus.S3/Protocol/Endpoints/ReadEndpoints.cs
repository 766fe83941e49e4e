using System.Buffers;
using System.IO.Pipelines;
using System.Xml.Linq;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Walrus.Client.Reading;
using Walrus.Client.S3;
using Walrus.Core.Buffers;
using Walrus.Core.Quilts;
using Walrus.S3.Access;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Documents;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>GetObject, HeadObject and the other operations that read a single object.</summary>
internal sealed class ReadEndpoints(S3Setup setup, CatalogDatabase catalog, ContentReader reader, BlobAccount account)
{
    private static readonly int FlushBytes = MemoryPlan.Current.SendBufferBytes / 2;

    private static readonly string[] Attributes = ["ETag", "Checksum", "ObjectParts", "StorageClass", "ObjectSize"];

    public async Task GetAsync(S3Request request)
    {
        ObjectHeaders.RefuseMissingFeatures(request);
        if (request.Header(EncryptionHeaders.Own) is not null)
            throw S3Exception.InvalidArgument($"{EncryptionHeaders.Own} applies only to writes. Reads decrypt automatically.");

        bool hasBody = HttpMethods.IsGet(request.Http.Request.Method);

        (List<(Segment Segment, Extent Extent)> content, bool isLocked) = await SelectContentAsync(request, hasBody ? int.MaxValue : 1);
        if (content is [(_, { Location: { } first } extent), ..] && !WouldBreakLink(request.Bucket, extent, first))
        {
            request.Response.Headers["x-walrus-blob-id"] = first.Blob.ToString();
            request.Response.Headers["x-walrus-end-epoch"] = $"{first.EndEpoch}";
            if (first.Columns is { } columns)
                request.Response.Headers["x-walrus-quilt-patch-id"] = new QuiltPatchId(first.Blob, columns).ToString();
            if (first.Offset is { } offset)
                request.Response.Headers["x-walrus-blob-offset"] = $"{offset}";
        }

        if (!hasBody)
            return;

        HttpResponse response = request.Response;
        await reader.ForDownload(isLocked, length => response.HasStarted ? response.BodyWriter.GetMemory(length) : default).CopyToAsync(
            PartReceiver.Unwrap(content, EncryptionHeaders.ReadCustomerKey(request)), bytes => SendAsync(request, bytes), request.Aborted);

        // Flush explicitly, because Kestrel does not flush the end of a response that has a known length.
        await response.BodyWriter.FlushAsync(request.Aborted);
    }

    public static async Task GetAttributesAsync(S3Request request)
    {
        const string Header = "x-amz-object-attributes";
        string[] wanted = (request.Header(Header) ?? "").Split(',', StringSplitOptions.TrimEntries);
        if (wanted.Except(Attributes).Any())
            throw S3Exception.InvalidValue(Header, request.Header(Header), $"a list of {string.Join(", ", Attributes)}");

        StoredObject found = Find(request);
        ObjectSummary summary = found.Summary;
        EncryptionHeaders.RequireCustomerKey(request, summary.Attributes);
        request.WriteVersion(summary);
        if (!SetValidators(request, summary))
            return;

        XElement? checksum = Field(summary.Algorithm.Element, summary.Checksum.Split('-')[0]);
        XElement?[] all =
        [
            Field("ETag", summary.ETag.Trim('"')),
            Element("Checksum", checksum, Field("ChecksumType", summary.ChecksumType)),
            summary.IsMultipart ? DescribeParts(request, found) : null,
            Field("StorageClass", summary.Attributes.StorageClass ?? NewObject.Standard),
            Field("ObjectSize", summary.Size),
        ];
        await request.AnswerAsync("GetObjectAttributesResponse", all.Where(attribute => wanted.Contains(attribute?.Name.LocalName)));
    }

    public async Task GetPlacementAsync(S3Request request)
    {
        Find(request);
        List<(Segment Segment, Extent Extent)> content = await catalog.ReadAsync(
            async db => await db.LocateAsync([.. (await FindAgainAsync(db, request)).Segments]));
        BlobLocation[] stored = [.. content.Select(static piece => piece.Extent.Location).OfType<BlobLocation>()];
        string[] blobs = [.. stored.Select(static location => location.Blob.ToString()).Distinct()];
        S3PlacementBody placement = new(blobs, stored.Min(static location => (long?)location.EndEpoch), stored.Length < content.Count);
        await request.Response.WriteAsJsonAsync(placement, S3Json.Default.S3PlacementBody);
    }

    /// <summary>Whether a public file awaits its conversion, after which a link to its current blob would no longer work.</summary>
    private bool WouldBreakLink(Bucket bucket, Extent extent, BlobLocation location) =>
        extent.SealedKey is null && account.EncodingOf(location.Blob) != bucket.Encoding;

    private static StoredObject Find(S3Request request) => request.RequireObject(request.Found.Object);

    /// <summary>
    /// Reloads the object and rechecks the permit, because it may have been replaced by one that the caller may not read.
    /// </summary>
    private static async Task<StoredObject> FindAgainAsync(SqlSession db, S3Request request)
    {
        StoredObject? found = await db.FindVersionAsync(request.Bucket, request.Key, request.Version);
        request.Permit.RequireUnchanged(found?.LiveAttributes);
        return request.RequireObject(found);
    }

    /// <summary>Sets status and headers, and finds the first segments of the bytes to send. Most objects need no further query.</summary>
    private async Task<(List<(Segment, Extent)>, bool IsLocked)> SelectContentAsync(S3Request request, int maxSegments)
    {
        Extent? first = request.Found.FirstExtent;
        StoredObject found = Find(request);
        if (found.Segments.All(segment => segment.Extent == first?.Id))
            return ([.. Select(found).Select(segment => (segment, first!))], IsLocked(found));

        // Read the object and its extents in one transaction, so that they cannot be overwritten between the two reads.
        return await catalog.ReadAsync(async db =>
        {
            StoredObject current = await db.IsUnchangedAsync(found) ? found : await FindAgainAsync(db, request);
            return (await db.LocateAsync(Select(current)), IsLocked(current));
        });

        static bool IsLocked(StoredObject stored) => stored.Summary.Attributes.CompliantUntil is not null;

        List<Segment> Select(StoredObject stored) =>
            Announce(request, stored) is { } range ? [.. stored.Slice(range).Take(maxSegments)] : [];
    }

    /// <summary>
    /// Writes to the response. The first bytes are sent immediately. Later frames are batched, because each flush wakes the socket's
    /// thread.
    /// </summary>
    private static async ValueTask SendAsync(S3Request request, ReadOnlyMemory<byte> bytes)
    {
        PipeWriter writer = request.Response.BodyWriter;
        if (!request.Response.HasStarted)
        {
            await writer.WriteAsync(bytes, request.Aborted);
            return;
        }

        // A frame may have been decrypted directly into the writer's buffer.
        if (writer.GetSpan().Overlaps(bytes.Span, out int offset) && offset == 0)
            writer.Advance(bytes.Length);
        else
            writer.Write(bytes.Span);
        if (!writer.CanGetUnflushedBytes || writer.UnflushedBytes >= FlushBytes)
            await writer.FlushAsync(request.Aborted);
    }

    /// <summary>Sets the status and headers. Returns the range to send, or null for 304 Not Modified.</summary>
    private ByteRange? Announce(S3Request request, StoredObject found)
    {
        (ObjectSummary summary, IHeaderDictionary headers) = (found.Summary, request.Response.Headers);
        EncryptionHeaders.RequireCustomerKey(request, summary.Attributes);
        ObjectHeaders.Write(request, found.Headers);
        NewObject.Describe(request, summary, setup.Settings.Day);
        DescribeAttributes(request, summary);
        if (!SetValidators(request, summary))
            return null;

        (Part Part, ByteRange Range)? part = SelectPart(request, found);
        ByteRange? selected = part?.Range ?? SelectRange(request, summary);
        ByteRange range = selected ?? new ByteRange(0, summary.Size);
        (headers.AcceptRanges, headers.ContentLength) = ("bytes", range.Length);
        if (selected?.Length > 0)
        {
            request.Response.StatusCode = StatusCodes.Status206PartialContent;
            headers.ContentRange = $"bytes {range.Offset}-{range.End - 1}/{summary.Size}";
        }

        if (part is not null && summary.IsMultipart)
            headers["x-amz-mp-parts-count"] = $"{found.Parts.Count}";

        // Omit the checksum for an arbitrary range, because clients compare it with the bytes that they receive.
        bool wantsChecksum = "ENABLED".Equals(request.Header("x-amz-checksum-mode"), StringComparison.OrdinalIgnoreCase);
        if (wantsChecksum && (part is not null || range.Length == summary.Size))
        {
            byte[]? ofPart = part?.Part.Checksums[summary.Algorithm];
            headers[summary.Algorithm.Header] = ofPart is null ? summary.Checksum : Convert.ToBase64String(ofPart);
            headers["x-amz-checksum-type"] = summary.ChecksumType;
        }

        return range;
    }

    private static void DescribeAttributes(S3Request request, ObjectSummary summary)
    {
        ObjectAttributes stored = summary.Attributes;
        request.Response.Headers[NewObject.StorageClassHeader] = stored.StorageClass;
        if (stored.Tags is { } tags && May(S3Action.GetObjectTagging))
            request.Response.Headers["x-amz-tagging-count"] = $"{tags.Length}";
        LockDocument.WriteHeaders(
            request.Response.Headers,
            stored.Retention is not null && May(S3Action.GetObjectRetention) ? stored.Retention : null,
            stored.LegalHold is not null && May(S3Action.GetObjectLegalHold) ? stored.LegalHold : null);

        bool May(S3Action action) => request.Permit.Allows(action);
    }

    /// <summary>Sets the validator headers. Returns false if the response is 304 Not Modified.</summary>
    private static bool SetValidators(S3Request request, ObjectSummary summary)
    {
        (request.Response.Headers.ETag, request.Response.Headers.LastModified) =
            (summary.ETag, HeaderUtilities.FormatDate(summary.Modified));
        if (Conditions.IsModified(request, summary))
            return true;
        request.Response.StatusCode = StatusCodes.Status304NotModified;
        return false;
    }

    private static (Part, ByteRange)? SelectPart(S3Request request, StoredObject found) => PartNumberOf(request) switch
    {
        null => null,
        _ when request.Header("Range") is not null =>
            throw S3Exception.InvalidRequest("A request cannot have both a Range header and a partNumber."),
        long number when number <= found.Parts.Count => (found.Parts[(int)number - 1], found.PartRanges.ElementAt((int)number - 1)),
        long number => throw new S3Exception(416, "InvalidPartNumber", $"There is no part {number}: the object has {found.Parts.Count}."),
    };

    private static long? PartNumberOf(S3Request request) => request.Number("partNumber", 1, Part.MaxNumber);

    /// <summary>
    /// Returns the requested range, or null for the whole object. A malformed header or a header with several ranges is ignored.
    /// </summary>
    private static ByteRange? SelectRange(S3Request request, ObjectSummary summary)
    {
        bool isValid = RangeHeaderValue.TryParse(request.Header("Range"), out RangeHeaderValue? header)
            && header.Unit.Equals("bytes", StringComparison.OrdinalIgnoreCase);
        if (!isValid || header!.Ranges.ToArray() is not [var range] || !Conditions.AllowsRange(request, summary))
            return null;

        long size = summary.Size;
        long first = range.From ?? Math.Max(size - range.To!.Value, 0);
        long last = range.From is null ? size - 1 : Math.Min(range.To ?? size, size - 1);
        if (first <= last)
            return new ByteRange(first, last - first + 1);
        throw new S3Exception(416, "InvalidRange", $"The range {range} lies outside the object's {size} bytes.")
        {
            Headers = [("Content-Range", $"bytes */{size}")],
        };
    }

    private static XElement DescribeParts(S3Request request, StoredObject found)
    {
        long marker = request.HeaderNumber("x-amz-part-number-marker") ?? 0;
        int limit = (int)Math.Min(request.HeaderNumber("x-amz-max-parts") ?? S3Request.MaxPageSize, S3Request.MaxPageSize);
        Part[] rest = [.. found.Parts.Where(part => part.Number > marker)];
        ChecksumAlgorithm algorithm = found.Summary.Algorithm;
        return Element(
            "ObjectParts",
            Field("PartsCount", found.Parts.Count),
            Field("PartNumberMarker", marker),
            Field("NextPartNumberMarker", rest.Take(limit).LastOrDefault()?.Number ?? 0),
            Field("MaxParts", limit),
            Field("IsTruncated", rest.Length > limit),
            rest.Take(limit).Select(part => Element(
                "Part", Field("PartNumber", part.Number), Field("Size", part.Size), Field(algorithm.Element, part.Checksums[algorithm]))));
    }
}
