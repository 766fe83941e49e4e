using System.Collections.Immutable;
using Walrus.Runtime.Http.OpenApi;

namespace Walrus.Gateway.Documents;

/// <summary>Describes the operations that read blobs (HTTP API 4).</summary>
internal static class ReadingCalls
{
    private const string TooLarge = "The blob exceeds this gateway's size limit (BLOB_TOO_LARGE).";

    private static readonly Parameter
        BlobId = Parameter.InPath("blob_id", "Blob id: 43 characters of URL-safe base64.", Values.BlobId),
        QuiltId = Parameter.InPath("quilt_id", "Blob id of the quilt.", Values.BlobId),
        Range = Parameter.Header("Range", "One byte range. Multiple ranges return the whole content.", "bytes=0-99"),
        Download = Parameter.Query("download", "Tell a browser to save the blob instead of showing it.", Schema.Flag),
        IfNoneMatch = Parameter.Header("If-None-Match", "ETag of the client's cached copy.", Values.BlobId),
        Voucher = Parameter.Header("X-Walrus-Voucher", "Base64 of a signed voucher; required while the read price is above 0.");

    private static readonly Parameter[] Checks =
    [
        Parameter.Query("strict_consistency_check", "Rebuild the blob and compare its id.", Schema.Flag),
        Parameter.Query("skip_consistency_check", "Verify only the slivers.", Schema.Flag),
    ];

    private static readonly AnswerHeader
        Tag = new("ETag", "The entity tag, unquoted: the blob id for a whole blob."),
        FileName = new("X-Quilt-Patch-Identifier", "Name of the file, if it is a valid header value.", IsAlwaysThere: false);

    private static readonly Answer
        Bytes = new(200, "The bytes.", Content.Bytes, Content.Anything) { Headers = [Tag] },
        File = new(200, "The file.", Content.Bytes, Content.Anything) { Headers = [Tag, FileName] },
        MissingFile = new(404, "There is no such quilt, or no such file in it.", Content.Error);

    // The responses to range requests.
    private static readonly Answer[] Ranges =
    [
        new(206, "The bytes of one range.", Content.Bytes, Content.Anything)
        {
            Headers = [Tag, new AnswerHeader("Content-Range", "The returned range and the total size.")],
        },
        new(416, "The range starts after the last byte.", Content.Error)
        {
            Headers = [new AnswerHeader("Content-Range", "The total size.")],
        },
    ];

    // The responses that all reads have in common.
    private static readonly Answer[] Common =
    [
        new(304, "If-None-Match matches the ETag.") { Headers = [Tag] },
        new(400, "The path or query is malformed (plain text), or parameters conflict.", Content.Text, Content.Error),
        new(
            402,
            "No voucher covers the read. The metadata has the terms: gateway, readPricePerMib, leastExpiry, readBytes and, "
                + "once the reader is known, channel, balance, settledBytes, coveredBytes, deliveredBytes, requiredBytes.",
            Content.Error),
        new(403, TooLarge, Content.Error),
        new(404, "The blob is unknown, expired, not certified or invalid.", Content.Error),
        new(412, "If-Match does not match the ETag.", Content.Text),
        Values.TooManyRequests,
        new(451, "The blob is blocked.", Content.Error),
        new(500, "Internal server error.", Content.Error),
        new(503, "Too few slivers are available, or reads are not settled.", Content.Error),
    ];

    public static ImmutableArray<Operation> All { get; } =
    [
        .. Read(
            "/v1/blobs/{blob_id}", "readBlob", "Read a blob, or one range of it",
            [BlobId, .. Checks, Download, Range], [Bytes, .. Ranges], "headBlob"),
        .. Read(
            "/v1/blobs/by-object-id/{object_id}", "readObject", "Read the blob of an object on the ledger; its attributes become headers",
            [Parameter.InPath("object_id", "Object id: 0x and hexadecimal digits.", Values.ObjectId), .. Checks, Download, Range],
            [Bytes, .. Ranges]),
        .. Read("/v1/blobs/{blob_id}/byte-range", "readByteRange", "Read part of a blob without a Range header",
            [
                BlobId, Parameter.Query("start", "First byte.", Schema.Number, 0).Required(),
                Parameter.Query("length", "How many bytes.", new("""{"type":"integer","format":"int64","minimum":1}"""), 100).Required(),
            ],
            [Bytes]),
        Metadata,
        Metadata.AsHead("Get only the headers"),
        .. Read("/v1/blobs/by-quilt-patch-id/{patch_id}", "readQuiltPatch", "Read one file of a quilt",
            [Parameter.InPath("patch_id", "Quilt patch id: 50 characters of URL-safe base64.", Values.PatchId), Range],
            [File, MissingFile, .. Ranges]),
        .. Read("/v1/blobs/by-quilt-id/{quilt_id}/{identifier}", "readQuiltFile", "Read one file of a quilt by its name",
            [
                QuiltId,
                Parameter.InPath(
                    "identifier", "Name of the file, percent-encoded; slashes need no escaping.", "css/site.css"),
                Range,
            ],
            [File, MissingFile, .. Ranges]),
        .. Read("/v1/quilts/{quilt_id}/patches", "listQuiltPatches", "List the files of a quilt",
            [QuiltId],
            [new(
                200, "The files, sorted by name.",
                Content.Json(new Schema("""{"type":"array","items":{"$ref":"#/components/schemas/QuiltPatch"}}"""))) { Headers = [Tag] }]),
        .. Read("/v1alpha/blobs/{blob_id}/stream", "streamBlob", "Stream a blob while it is being fetched",
            [BlobId],
            [
                Bytes with { Headers = [Tag, new AnswerHeader("x-walrus-streaming", "true")] },
                new(500, "Too few slivers are available (SLIVER_RETRIEVAL_FAILED).", Content.Error),
            ]),
        .. Read("/v1alpha/blobs/concat", "concatBlobs", "Read several blobs, one after the other",
            [Parameter.Query("ids", "Blob and object ids, comma-separated.", example: Values.BlobId).Required(), .. Checks], Joined()),
        new("POST", "/v1alpha/blobs/concat", "concatPostedBlobs", "Read the blobs listed in the body")
        {
            Parameters = [Voucher],
            Body = [Content.Json("ConcatRequest")],
            Answers = Answer.Join(Common.Where(static answer => answer.Status is not (304 or 412)),
            [
                .. Joined(),
                new(413, "The list exceeds 1 MiB.", Content.Text),
                new(415, "The body is not sent as JSON.", Content.Text),
                new(422, "The JSON does not match the schema.", Content.Text),
            ]),
        },
    ];

    public static ImmutableArray<Operation> OfCollections { get; } =
    [
        .. ReadFile(
            "/v1/collections/{collection_id}/{path}", "readCollectionFile", "Read a file or a folder of a collection",
            Parameter.InPath("collection_id", "The collection's id.", Values.BlobId)),
        .. ReadFile(
            "/v1/sites/{site_id}/{path}", "readSiteFile", "Read a file or a folder of a site",
            Parameter.InPath("site_id", "The site's id.", Values.ObjectId)),
        BlockedCollection,
        BlockedCollection.AsHead("Get only the headers"),
    ];

    private static Operation Metadata => new(
        "GET", "/v1/blobs/{blob_id}/metadata", "readBlobMetadata", "Read the hashes that verify a blob, for free")
    {
        Parameters = [BlobId, IfNoneMatch],
        Answers = Answer.Join(
            Common.Where(static answer => answer.Status is not (402 or 403)),
            [new(200, "The blob id and the metadata, in BCS.", Content.Bytes) { Headers = [Tag] }]),
    };

    private static Operation BlockedCollection => new(
        "GET", "/v1/blocked-collections/{collection_id}", "getBlockedCollection", "List the blobs of a blocked collection")
    {
        Parameters = [Parameter.InPath("collection_id", "The collection's id.", Values.BlobId)],
        Answers = Answer.Join(Common.Where(static answer => answer.Status is 403 or >= 429),
        [
            new(200, "Their ids.", Content.Json("BlockedCollection")),
            new(400, "The id is malformed (plain text), or the blob is not a valid collection.", Content.Text, Content.Error),
            new(404, "There is no such collection, or it is not on this gateway's blocklist.", Content.Error),
        ]),
    };

    private static Operation[] ReadFile(string path, string id, string summary, Parameter owner) => Read(
        path, id, summary,
        [owner, Parameter.InPath("path", "The path, percent-encoded. A folder's ends in a slash.", "css/site.css"), Range],
        [
            new(200, "The file; or a folder's index.html or listing. The listing is JSON if Accept asks for that.", Content.Anything)
            {
                Headers = [new AnswerHeader("ETag", "A file's SHA-256 in hex.", IsAlwaysThere: false)],
            },
            new(302, "The path is a folder, and lacks a trailing slash."),
            new(400, "The id is malformed (plain text), or the blob is not a valid collection.", Content.Text, Content.Error),
            new(403, $"{TooLarge} Or the collection is private (PRIVATE_COLLECTION).", Content.Error),
            new(404, "There is no such collection, site or file.", Content.Error),
            .. Ranges,
        ]);

    /// <summary>Describes a read, which is charged at the network's price, and its <c>HEAD</c> variant, which is free.</summary>
    private static Operation[] Read(string path, string id, string summary, Parameter[] parameters, Answer[] own, string? headId = null)
    {
        Operation read =
            new("GET", path, id, summary) { Parameters = [.. parameters, IfNoneMatch, Voucher], Answers = Answer.Join(Common, own) };
        Operation head = read.AsHead("Get only the headers, for free", headId);
        return
        [
            read,
            head with
            {
                Parameters = head.Parameters.Remove(Voucher),
                Answers = [.. head.Answers.Where(static answer => answer.Status != 402)],
            },
        ];
    }

    private static Answer[] Joined() =>
    [
        new(200, "The bytes, in the order of the ids.", Content.Bytes, Content.Anything) { Headers = [Tag] },
        new(400, "An item is not an id, or the flags conflict; plain text when the list is empty.", Content.Text, Content.Error),
        new(404, "A blob or an object was not found.", Content.Error),
    ];
}

/// <summary>Describes the operation that returns the price of reads.</summary>
internal static class ReadPaymentCalls
{
    private static readonly Operation Terms = new(
        "GET", "/v1/read-channels/{reader}", "getReadChannel", "Get the read price and the state of a reader's channel")
    {
        Parameters = [Parameter.InPath("reader", "Account of the reader.", Values.Address)],
        Answers =
        [
            new(200, "The terms.", Content.Json("ReadTerms")), new(400, "The address is invalid.", Content.Text, Content.Error),
        ],
    };

    public static ImmutableArray<Operation> All { get; } = [Terms, Terms.AsHead("Get only the headers")];
}
