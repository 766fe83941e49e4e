using System.Buffers;
using System.Buffers.Text;
using System.Text;
using System.Xml.Linq;
using Walrus.Client.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.S3.Protocol.Requests;
using static Walrus.S3.Protocol.Requests.S3Xml;

namespace Walrus.S3.Protocol.Endpoints;

/// <summary>The endpoints that list objects, versions and multipart uploads.</summary>
internal sealed class ListEndpoints(CatalogDatabase catalog)
{
    public async Task ListObjectsAsync(S3Request request)
    {
        Page page = new(request, "max-keys");
        bool isV2 = request.Number("list-type", 1, 2) == 2;
        string? marker = request.Parameter(isV2 ? "start-after" : "marker"), token = isV2 ? request.Parameter("continuation-token") : null;

        // A continuation token takes precedence over start-after. Some clients repeat the token in that parameter.
        byte[] start = string.IsNullOrEmpty(token) ? page.Range.After(marker ?? "") : ParseToken(token);

        List<ObjectSummary> rows = await catalog.QueryAsync(db => page.Range.ListObjectsAsync(db, start, page.Size + 1));
        string? last = page.Cut(rows)?.Key, lastPrefix = last is null ? null : page.Range.CommonPrefixOf(last);
        string? next = CreateToken(last, lastPrefix);
        XElement?[] position = isV2
            ? [page.Name("StartAfter", marker), Field("ContinuationToken", token), Field("NextContinuationToken", next)]
            : [page.Name("Marker", marker ?? ""), page.Name("NextMarker", page.Delimiter is null ? null : lastPrefix ?? last)];
        bool showsOwner = !isV2 || "true".Equals(request.Parameter("fetch-owner"), StringComparison.OrdinalIgnoreCase);

        await request.AnswerAsync(
            "ListBucketResult",
            Field("Name", request.BucketName), position, Field("KeyCount", isV2 ? rows.Count : null), Field("MaxKeys", page.Size),
            Field("IsTruncated", last is not null), page.Describe(rows, static row => row.Key, Describe));

        XElement Describe(ObjectSummary row) => Element(
            "Contents", page.Name("Key", row.Key), Field("LastModified", row.ModifiedSecond), DescribeContent(row),
            showsOwner ? OwnerOf(row, request) : null);
    }

    public async Task ListVersionsAsync(S3Request request)
    {
        Page page = new(request, "max-keys");
        (string key, string? version) =
            (request.Parameter("key-marker") ?? "", S3Request.ParseVersion(request.Parameter("version-id-marker")));
        if (key.Length == 0 && version is not null)
            throw S3Exception.InvalidArgument("A version-id-marker needs a key-marker.");

        List<ObjectSummary> rows = await catalog.ReadAsync(
            async db => await page.Range.ListVersionsAsync(db, await FindStartAsync(db), page.Size + 1));
        ObjectSummary? last = page.Cut(rows);
        string? lastPrefix = last is null ? null : page.Range.CommonPrefixOf(last.Key);
        await request.AnswerAsync(
            "ListVersionsResult",
            Field("Name", request.BucketName), page.Name("KeyMarker", key), Field("VersionIdMarker", version ?? ""),
            page.Name("NextKeyMarker", lastPrefix ?? last?.Key),
            Field("NextVersionIdMarker", last is null || lastPrefix is not null ? null : last.VersionName),
            Field("MaxKeys", page.Size), Field("IsTruncated", last is not null), page.Describe(rows, static row => row.Key, Describe));

        // The version id "null" does not encode a position. If that version is gone, restart at the beginning of its key.
        async Task<VersionPosition> FindStartAsync(SqlSession db) => version is null || page.Range.CommonPrefixOf(key) is not null
            ? new VersionPosition(page.Range.After(key))
            : new VersionPosition(
                key.ToUtf8(),
                ObjectTable.RowOf(version) ?? (await db.FindVersionAsync(request.Bucket, key, version))?.Summary.Id ?? long.MaxValue);

        XElement Describe(ObjectSummary row) => Element(
            row.IsMarker ? "DeleteMarker" : "Version",
            page.Name("Key", row.Key), Field("VersionId", row.VersionName), Field("IsLatest", row.Superseded is null),
            Field("LastModified", row.ModifiedSecond), row.IsMarker ? null : DescribeContent(row), OwnerOf(row, request));
    }

    public async Task ListUploadsAsync(S3Request request)
    {
        Page page = new(request, "max-uploads");
        (string key, string token) = (request.Parameter("key-marker") ?? "", request.Parameter("upload-id-marker") ?? "");
        List<MultipartUpload> rows = await catalog.ReadAsync(db => page.Range.ListUploadsAsync(db, key, token, page.Size + 1));
        MultipartUpload? cut = page.Cut(rows), last = cut ?? rows.LastOrDefault(row => page.Range.CommonPrefixOf(row.Key) is null);
        (string nextKey, string nextToken) = last is null ? ("", "") : page.Range.MarkerOf(last);

        await request.AnswerAsync(
            "ListMultipartUploadsResult",
            Field("Bucket", request.BucketName), page.Name("KeyMarker", key), Field("UploadIdMarker", token),
            page.Name("NextKeyMarker", nextKey), Field("NextUploadIdMarker", nextToken), Field("MaxUploads", page.Size),
            Field("IsTruncated", cut is not null),
            page.Describe(rows, static row => row.Key, row => Element(
                "Upload", page.Name("Key", row.Key), MultipartEndpoints.Describe(row, request.Bucket), Second("Initiated", row.Created))));
    }

    private static XElement?[] DescribeContent(ObjectSummary row) =>
    [
        Field("ETag", row.ETag), Field("ChecksumAlgorithm", row.Algorithm.Name), Field("ChecksumType", row.ChecksumType),
        Field("Size", row.Size), Field("StorageClass", row.Attributes.StorageClass ?? NewObject.Standard),
    ];

    private static XElement OwnerOf(ObjectSummary row, S3Request request) =>
        User("Owner", (request.Bucket.HasAcls ? row.Attributes.Owner : null) ?? request.Bucket.Owner);

    /// <summary>Creates a continuation token, which is "1" and the last key, or "2" and the last common prefix, in base64url.</summary>
    private static string? CreateToken(string? key, string? prefix) =>
        key is null ? null : Base64Url.EncodeToString((prefix is null ? $"1{key}" : $"2{prefix}").ToUtf8());

    private static byte[] ParseToken(string token)
    {
        byte[] bytes = new byte[token.Length];
        return Base64Url.DecodeFromChars(token, bytes, out _, out int length) == OperationStatus.Done
            && Encoding.UTF8.GetString(bytes, 0, length) is [('1' or '2') and var kind, .. string last]
                ? KeyRange.After(last, isPrefix: kind == '2')
                : throw S3Exception.InvalidValue("continuation-token", token, "the NextContinuationToken of an earlier page");
    }

    /// <summary>The parameters and elements that all listings share.</summary>
    private sealed class Page
    {
        private readonly string _prefix;
        private readonly string? _encoding;

        public Page(S3Request request, string sizeParameter)
        {
            (_prefix, _encoding) = (request.Parameter("prefix") ?? "", request.Parameter("encoding-type"));
            if (_encoding is not (null or "url"))
                throw S3Exception.InvalidValue("encoding-type", _encoding, "url");
            Delimiter = request.Parameter("delimiter") is { Length: > 0 } delimiter ? delimiter : null;
            Range = new KeyRange(request.Bucket, _prefix, Delimiter ?? "");
            Size = request.PageSize(sizeParameter);
        }

        public string? Delimiter { get; }

        public KeyRange Range { get; }

        public int Size { get; }

        public XElement? Name(string element, string? name) =>
            Field(element, name is null || _encoding is null ? name : SignatureV4.EncodePath(name));

        /// <summary>Removes the extra row that indicates more results. Returns the row after which the next page starts.</summary>
        public T? Cut<T>(List<T> rows) where T : class
        {
            if (rows.Count <= Size)
                return null;
            rows.RemoveAt(Size);
            return rows.LastOrDefault();
        }

        public XElement?[] Describe<T>(List<T> rows, Func<T, string> keyOf, Func<T, XElement> describe) =>
        [
            Name("Prefix", _prefix is "" && typeof(T) == typeof(MultipartUpload) ? null : _prefix),
            Name("Delimiter", Delimiter), Field("EncodingType", _encoding),
            .. rows.Where(row => Range.CommonPrefixOf(keyOf(row)) is null).Select(describe),
            .. rows.Select(row => Range.CommonPrefixOf(keyOf(row))).OfType<string>()
                .Select(common => Element("CommonPrefixes", Name("Prefix", common))),
        ];
    }
}
