using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text;
using System.Xml.Linq;
using Walrus.Client.S3;

namespace Walrus.Scenario.Tests.S3.Simulation;

/// <summary>The location that S3 reports for a version. <c>Blob</c> is null while the content is still in the database.</summary>
internal sealed record Place(string? Blob, string? QuiltPatch, string? Offset)
{
    public bool IsWholeBlob => Blob is not null && QuiltPatch is null && Offset is null;
}

/// <summary>Sends the S3 requests of a simulation. A rejected request throws <see cref="S3ClientException"/>.</summary>
internal sealed class Requests(Site site)
{
    private static readonly XNamespace Xml = "http://s3.amazonaws.com/doc/2006-03-01/";

    private readonly ConcurrentDictionary<(string Bucket, string Key, string ETag), ObjectVersion> _sent = [];

    // Locks expire by the real clock, not the simulated one, so no lock expires during a simulation.
    private readonly string _lockEnd = $"{TimeProvider.System.GetUtcNow().AddDays(100):s}Z";

    public Task CreateBucketAsync(string bucket, string encoding) => SendAsync(new S3Call(HttpMethod.Put, bucket)
    {
        Headers =
        {
            [S3Extensions.EncodingHeader] = encoding,
            ["x-amz-bucket-object-lock-enabled"] = bucket == Layout.Vault ? "true" : "false",
        },
    });

    public Task PutAsync(ObjectVersion version)
    {
        S3Call call = Announce(version) with { Body = version.Payload.ToBytes() };
        if (version.MayBeLocked)
        {
            call.Headers["x-amz-object-lock-mode"] = "COMPLIANCE";
            call.Headers["x-amz-object-lock-retain-until-date"] = _lockEnd;
        }

        return SendAsync(call);
    }

    public Task CopyAsync(ObjectVersion source, ObjectVersion copy)
    {
        S3Call call = Announce(copy) with { Timeout = Site.Patience };
        call.Headers["x-amz-copy-source"] = $"/{source.Bucket}/{source.Key}?versionId={source.Id}";
        return site.S3.CallAsync(call, "CopyObjectResult", CancellationToken.None);
    }

    public Task LockAsync(ObjectVersion version)
    {
        string retention = $"<Retention><Mode>COMPLIANCE</Mode><RetainUntilDate>{_lockEnd}</RetainUntilDate></Retention>";
        S3Call call = Address(HttpMethod.Put, version) with { Body = Encoding.UTF8.GetBytes(retention) };
        call.Query["retention"] = "";
        return SendAsync(call);
    }

    public Task DeleteAsync(ObjectVersion version) => SendAsync(Address(HttpMethod.Delete, version));

    public async Task RequireReadsAsync(IReadOnlyCollection<ObjectVersion> versions, string description)
    {
        ConcurrentQueue<string> failures = [];
        await Parallel.ForEachAsync(versions, async (version, _) =>
        {
            if (await Record.ExceptionAsync(() => RequireReadAsync(version)) is { } failure)
                failures.Enqueue($"{version}: {failure.Message}");
        });
        string examples = string.Join("\n  ", failures.Take(5));
        Assert.True(failures.IsEmpty, $"{failures.Count} of {versions.Count} {description} cannot be read:\n  {examples}");
    }

    public async Task<IReadOnlyDictionary<ObjectVersion, Place>> LocateAsync(IEnumerable<ObjectVersion> versions)
    {
        ConcurrentDictionary<ObjectVersion, Place> places = [];
        await Parallel.ForEachAsync(versions, async (version, _) =>
        {
            Dictionary<string, string> headers = (await SendAsync(Address(HttpMethod.Head, version))).Headers;
            places[version] = new Place(
                headers.GetValueOrDefault("x-walrus-blob-id"),
                headers.GetValueOrDefault("x-walrus-quilt-patch-id"),
                headers.GetValueOrDefault("x-walrus-blob-offset"));
        });
        return places;
    }

    /// <summary>
    /// Lists the versions in all buckets. Asserts that every required version is present, and that every version present is allowed.
    /// </summary>
    public async Task<ImmutableHashSet<ObjectVersion>> ListAsync(IEnumerable<ObjectVersion> required, IEnumerable<ObjectVersion> allowed)
    {
        List<ObjectVersion> listed = [];
        foreach (string bucket in new[] { Layout.Photos, Layout.Documents, Layout.Vault, Layout.Probes })
            listed.AddRange(await ListAsync(bucket));
        ObjectVersion[] missing = [.. required.Except(listed)];
        ObjectVersion[] surplus = [.. listed.Except(allowed)];
        Assert.True(missing is [], $"{missing.Length} versions are not listed, such as {missing.FirstOrDefault()}.");
        Assert.True(surplus is [], $"{surplus.Length} versions should not be listed, such as {surplus.FirstOrDefault()}.");
        return [.. listed];
    }

    private static S3Call Address(HttpMethod method, ObjectVersion version) =>
        new(method, version.Bucket, version.Key) { Query = version.Bucket == Layout.Vault ? new() { ["versionId"] = version.Id! } : [] };

    private static string Text(XElement parent, string name) => parent.Element(Xml + name)!.Value;

    private async Task<List<ObjectVersion>> ListAsync(string bucket)
    {
        List<ObjectVersion> listed = [];
        S3Call call = new(HttpMethod.Get, bucket) { Query = { ["versions"] = "" } };
        while (true)
        {
            XElement page = await site.S3.CallAsync(call, "ListVersionsResult", CancellationToken.None);
            foreach (XElement entry in page.Elements(Xml + "Version"))
            {
                ObjectVersion? version = _sent.GetValueOrDefault((bucket, Text(entry, "Key"), Text(entry, "ETag")));
                if (version is null)
                    Assert.Fail($"No client has sent this version: {entry}");
                version.Id = Text(entry, "VersionId");
                listed.Add(version);
            }

            if (Text(page, "IsTruncated") == "false")
                return listed;
            call.Query["key-marker"] = Text(page, "NextKeyMarker");
            call.Query["version-id-marker"] = Text(page, "NextVersionIdMarker");
        }
    }

    private async Task RequireReadAsync(ObjectVersion version)
    {
        S3Answer answer = await SendAsync(Address(HttpMethod.Get, version));
        Assert.True(answer.Body.AsSpan().SequenceEqual(version.Payload.ToBytes()), "It has other bytes.");
    }

    private S3Call Announce(ObjectVersion version)
    {
        _sent[(version.Bucket, version.Key, version.Payload.ETag)] = version;
        return new S3Call(HttpMethod.Put, version.Bucket, version.Key);
    }

    private Task<S3Answer> SendAsync(S3Call call) => site.S3.CallAsync(call with { Timeout = Site.Patience }, CancellationToken.None);
}
