using System.Runtime.CompilerServices;
using System.Text;
using System.Xml;
using System.Xml.Linq;
using Walrus.Client.S3;

namespace Walrus.Dashboard.Buckets;

/// <summary>A folder, an object or a version in a listing. Only a listing of versions sets <c>Version</c>.</summary>
internal sealed record BucketEntry(string Key, string? Version = null, ulong Size = 0, DateTimeOffset? Modified = null)
{
    public bool IsLatest { get; init; } = true;

    public bool IsDeleteMarker { get; init; }

    public bool IsFolder => BucketClient.IsFolder(Key);
}

/// <summary>One page of a listing. If <c>Next</c> is set, the next page starts after that entry.</summary>
internal sealed record BucketPage(BucketEntry[] Entries, BucketEntry? Next);

/// <summary>The file browser's S3 operations on one bucket. Namespaces are removed from the returned XML documents.</summary>
internal sealed class BucketClient(S3Client s3, string name)
{
    public const int PageSize = 1000;

    // Transfers get a long timeout, because a copy may have to re-encrypt the object and a browser may pause a download.
    private static readonly TimeSpan TransferTimeout = TimeSpan.FromMinutes(30);

    private static readonly string[] KeptHeaders = ["x-amz-storage-class", "x-amz-server-side-encryption"];

    private static readonly XmlWriterSettings Writing = new()
    {
        CheckCharacters = false,
        Encoding = new UTF8Encoding(false),
        NewLineHandling = NewLineHandling.Entitize,
    };

    public string Name => name;

    /// <summary>The versioning status: "Enabled", "Suspended", or null if versioning was never enabled.</summary>
    public string? Versioning { get; private set; }

    /// <summary>False until S3 has told the key the bucket's versioning and object lock.</summary>
    public bool KnowsVersioning { get; private set; }

    /// <summary>The object lock configuration, or null if there is none.</summary>
    public XElement? Lock { get; private set; }

    /// <summary>Whether listings should include deleted files.</summary>
    public bool ShowsDeleted { get; set; }

    /// <summary>Returns whether a key is a folder. The empty key represents the whole bucket.</summary>
    public static bool IsFolder(string key) => key is "" or [.., '/'];

    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        Versioning = (await FindSettingAsync("versioning", "VersioningConfiguration", cancellationToken))?.Element("Status")?.Value;
        Lock = Versioning is null ? null : await FindSettingAsync("object-lock", "ObjectLockConfiguration", cancellationToken);
        KnowsVersioning = true;
    }

    /// <summary>Lists one page. Keys are URL-encoded in the response, because XML cannot represent every character.</summary>
    public async Task<BucketPage> ListAsync(
        string prefix, bool hasFolders, bool hasVersions, BucketEntry? after, CancellationToken cancellationToken)
    {
        Dictionary<string, string> query = new() { ["prefix"] = prefix, ["delimiter"] = hasFolders ? "/" : "", ["encoding-type"] = "url" };
        query[hasVersions ? "key-marker" : "marker"] = after?.Key ?? "";
        if (hasVersions)
            (query["versions"], query["version-id-marker"]) = ("", after?.Version ?? "");
        XElement page = await ReadAsync(
            new(HttpMethod.Get, name) { Query = query }, hasVersions ? "ListVersionsResult" : "ListBucketResult", cancellationToken);

        BucketEntry[] entries = [.. page.Elements().Select(ReadEntry).OfType<BucketEntry>()];
        BucketEntry? next = (page.Element("NextKeyMarker") ?? page.Element("NextMarker")) is { } marker
            ? new BucketEntry(Uri.UnescapeDataString(marker.Value), (string?)page.Element("NextVersionIdMarker"))
            : entries.LastOrDefault();
        return new BucketPage(entries, (bool?)page.Element("IsTruncated") == true ? next : null);
    }

    /// <summary>Lists the objects that have these keys or are in these folders, one page at a time.</summary>
    public async IAsyncEnumerable<BucketEntry[]> ExpandAsync(
        string[] keys, bool hasVersions, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ILookup<bool, string> needsListing = keys.ToLookup(key => hasVersions || IsFolder(key));
        foreach (string[] files in needsListing[false].Chunk(PageSize))
            yield return [.. files.Select(static key => new BucketEntry(key))];
        foreach (string key in needsListing[true])
        {
            await foreach (BucketEntry[] page in ListAllAsync(key, hasVersions, cancellationToken))
            {
                BucketEntry[] found = Array.FindAll(page, entry => IsFolder(key) || entry.Key == key);
                if (found.Length > 0)
                    yield return found;
                if (found.Length < page.Length)
                    break;
            }
        }
    }

    /// <summary>Lists all objects whose keys start with a prefix, one page at a time.</summary>
    public async IAsyncEnumerable<BucketEntry[]> ListAllAsync(
        string prefix, bool hasVersions, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        BucketEntry? after = null;
        do
        {
            (BucketEntry[] entries, after) = await ListAsync(prefix, hasFolders: false, hasVersions, after, cancellationToken);
            yield return entries;
        }
        while (after is not null);
    }

    /// <summary>Lists the last version of each file among these keys and folders that has been deleted since a time.</summary>
    public async IAsyncEnumerable<BucketEntry[]> FindDeletedAsync(
        string[] keys, DateTimeOffset since, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // S3 lists a key's versions from the newest to the oldest, and a page may end among them.
        string? deleted = null;
        await foreach (BucketEntry[] page in ExpandAsync(keys, hasVersions: true, cancellationToken))
        {
            List<BucketEntry> versions = [];
            foreach (BucketEntry entry in page)
            {
                if (entry.IsLatest)
                {
                    deleted = entry.IsDeleteMarker && entry.Modified >= since ? entry.Key : null;
                }
                else if (entry.Key == deleted && !entry.IsDeleteMarker)
                {
                    versions.Add(entry);
                    deleted = null;
                }
            }

            yield return [.. versions];
        }
    }

    /// <summary>Returns an object's headers, with lowercase names.</summary>
    public async Task<Dictionary<string, string>> DescribeAsync(string key, string? version, CancellationToken cancellationToken) =>
        (await s3.CallAsync(About(HttpMethod.Head, key, version), cancellationToken)).Headers;

    public async Task<byte[]> ReadStartAsync(string key, string? version, int length, CancellationToken cancellationToken)
    {
        S3Call call = About(HttpMethod.Get, key, version) with { Headers = new() { ["range"] = $"bytes=0-{length - 1}" } };
        return (await s3.CallAsync(call, cancellationToken)).Body;
    }

    /// <summary>Streams an object to the stream that <paramref name="open"/> returns, given the object's modification time.</summary>
    public Task DownloadAsync(string key, Func<DateTimeOffset?, Task<Stream>> open, CancellationToken cancellationToken) => s3.CallAsync(
        About(HttpMethod.Get, key, version: null) with { Timeout = TransferTimeout },
        async (answer, arrived, stop) =>
        {
            await using Stream source = await answer.Content.ReadAsStreamAsync(stop);
            await using Stream target = await open(answer.Content.Headers.LastModified);
            byte[] buffer = new byte[64 << 10];
            for (int count; (count = await source.ReadAsync(buffer, stop)) > 0; arrived())
                await target.WriteAsync(buffer.AsMemory(0, count), stop);
            return true;
        },
        cancellationToken);

    /// <summary>Creates an empty object that represents an empty folder.</summary>
    public Task CreateFolderAsync(string key, CancellationToken cancellationToken) =>
        s3.CallAsync(new(HttpMethod.Put, name, key) { Body = [] }, cancellationToken);

    /// <summary>Makes a copy of an old version the current one.</summary>
    public Task RestoreAsync(string key, string version, CancellationToken cancellationToken) =>
        CopyAsync(key, version, key, [], cancellationToken);

    /// <summary>Makes a copy of a deleted file's version the current one. It never replaces a file that was written meanwhile.</summary>
    public Task UndeleteAsync(BucketEntry version, CancellationToken cancellationToken) =>
        CopyToFreeKeyAsync(version.Key, version.Version, version.Key, cancellationToken);

    /// <summary>
    /// Moves an object. It never overwrites another object, and never deletes an object that was written during the move.
    /// </summary>
    public async Task MoveAsync(string key, string target, CancellationToken cancellationToken)
    {
        string etag = await CopyToFreeKeyAsync(key, version: null, target, cancellationToken);
        await s3.CallAsync(new(HttpMethod.Delete, name, key) { Headers = new() { ["if-match"] = etag } }, cancellationToken);
    }

    /// <summary>Deletes a page of objects or versions, and returns an error message for each one that S3 did not delete.</summary>
    public async Task<string[]> DeleteAsync(IEnumerable<BucketEntry> entries, CancellationToken cancellationToken)
    {
        XElement list = new("Delete", new XElement("Quiet", true), entries.Select(static entry => new XElement(
            "Object", new XElement("Key", entry.Key), entry.Version is null ? null : new XElement("VersionId", entry.Version))));
        S3Call call = new(HttpMethod.Post, name) { Query = new() { ["delete"] = "" }, Body = Encode(list) };
        XElement result = await ReadAsync(call, "DeleteResult", cancellationToken);
        return [.. result.Elements("Error").Select(static error => $"{error.Element("Key")?.Value}: {error.Element("Message")?.Value}")];
    }

    /// <summary>Returns a bucket setting, such as <c>cors</c>, or null if it is not set.</summary>
    public Task<XElement?> FindSettingAsync(string setting, string root, CancellationToken cancellationToken) =>
        OrNullAsync(ReadAsync(new(HttpMethod.Get, name) { Query = new() { [setting] = "" } }, root, cancellationToken));

    public async Task<string?> FindPolicyAsync(CancellationToken cancellationToken) =>
        await OrNullAsync(s3.CallAsync(new(HttpMethod.Get, name) { Query = new() { ["policy"] = "" } }, cancellationToken)) is { } answer
            ? Encoding.UTF8.GetString(answer.Body)
            : null;

    /// <summary>Replaces a setting of the bucket, or deletes it if the document is null.</summary>
    public Task SetAsync(string setting, XElement? document, CancellationToken cancellationToken) =>
        s3.SetBucketAsync(name, setting, document is null ? null : Encoding.UTF8.GetString(Encode(document)), cancellationToken);

    /// <summary>Replaces a setting of an object, such as <c>tagging</c>.</summary>
    public Task SetAsync(string key, string? version, string setting, XElement document, CancellationToken cancellationToken) =>
        s3.CallAsync(About(HttpMethod.Put, key, version, setting) with { Body = Encode(document) }, cancellationToken);

    public async Task<XElement[]> ListTagsAsync(string key, string? version, CancellationToken cancellationToken) =>
        [.. (await ReadAsync(About(HttpMethod.Get, key, version, "tagging"), "Tagging", cancellationToken)).Descendants("Tag")];

    private static BucketEntry? ReadEntry(XElement xml) => xml.Name.LocalName switch
    {
        "CommonPrefixes" => new BucketEntry(Uri.UnescapeDataString(xml.Value)),
        "Contents" or "Version" or "DeleteMarker" => new BucketEntry(
            Uri.UnescapeDataString((string?)xml.Element("Key") ?? ""), (string?)xml.Element("VersionId"), (ulong?)xml.Element("Size") ?? 0,
            (DateTimeOffset?)xml.Element("LastModified"))
        {
            IsLatest = (bool?)xml.Element("IsLatest") ?? true,
            IsDeleteMarker = xml.Name == "DeleteMarker",
        },
        _ => null,
    };

    private static async Task<T?> OrNullAsync<T>(Task<T> reading) where T : class
    {
        try
        {
            return await reading;
        }
        catch (S3ClientException ex) when (ex.Code is "NoSuchBucketPolicy" or "NoSuchCORSConfiguration"
            or "NoSuchLifecycleConfiguration" or "ObjectLockConfigurationNotFoundError")
        {
            return null;
        }
    }

    private static byte[] Encode(XElement document)
    {
        using MemoryStream bytes = new();
        using (XmlWriter writer = XmlWriter.Create(bytes, Writing))
            document.WriteTo(writer);
        return bytes.ToArray();
    }

    private async Task<string> CopyToFreeKeyAsync(string key, string? version, string target, CancellationToken cancellationToken)
    {
        try
        {
            return await CopyAsync(key, version, target, new() { ["if-none-match"] = "*" }, cancellationToken);
        }
        catch (S3ClientException refusal) when (refusal.Code == "PreconditionFailed")
        {
            throw new S3ClientException(refusal.Code, $"{target} exists, or the file has just changed.", refusal);
        }
    }

    /// <summary>
    /// Copies an object and returns the source's ETag. S3 copies metadata and tags, and this adds the ACL, encryption and storage class.
    /// </summary>
    private async Task<string> CopyAsync(
        string key, string? version, string target, Dictionary<string, string> headers, CancellationToken cancellationToken)
    {
        Dictionary<string, string> source = await DescribeAsync(key, version, cancellationToken);
        foreach (string kept in KeptHeaders.Where(source.ContainsKey))
            headers[kept] = source[kept];
        foreach ((string header, string value) in await DescribeAclAsync(key, version, cancellationToken))
            headers[header] = value;
        headers["x-amz-copy-source"] = SignatureV4.EncodePath($"/{name}/{key}") + (version is null ? "" : $"?versionId={version}");
        headers["x-amz-copy-source-if-match"] = source["etag"];
        S3Call copy = new(HttpMethod.Put, name, target) { Headers = headers, Timeout = TransferTimeout };
        await s3.CallAsync(copy, "CopyObjectResult", cancellationToken);
        return source["etag"];
    }

    /// <summary>
    /// Returns the headers that give a copy the same ACL. Without them, a private file in a public bucket would become public.
    /// </summary>
    private async Task<(string, string)[]> DescribeAclAsync(string key, string? version, CancellationToken cancellationToken)
    {
        S3Call call = About(HttpMethod.Get, key, version, "acl");
        if ((await s3.CallAsync(call, cancellationToken)).Headers.ContainsKey(S3Extensions.DefaultAclHeader))
            return [];
        (string, string)[] headers =
        [
            .. from grant in (await ReadAsync(call, "AccessControlPolicy", cancellationToken)).Descendants("Grant")
               let grantee = grant.Element("Grantee")!
               let permission = grant.Element("Permission")!.Value.ToLowerInvariant().Replace('_', '-')
               group grantee.Element("URI") is { } uri ? $"uri={uri.Value}" : $"id={grantee.Element("ID")?.Value}" by permission into same
               select ($"x-amz-grant-{same.Key}", string.Join(',', same)),
        ];
        return headers is [] ? [("x-amz-acl", "private")] : headers;
    }

    private S3Call About(HttpMethod method, string key, string? version, string? setting = null)
    {
        S3Call call = new(method, name, key);
        if (version is not null)
            call.Query["versionId"] = version;
        if (setting is not null)
            call.Query[setting] = "";
        return call;
    }

    private async Task<XElement> ReadAsync(S3Call call, string root, CancellationToken cancellationToken)
    {
        XElement document = await s3.CallAsync(call, root, cancellationToken);
        foreach (XElement element in document.DescendantsAndSelf())
        {
            element.Name = element.Name.LocalName;
            element.RemoveAttributes();
        }

        return document;
    }
}
