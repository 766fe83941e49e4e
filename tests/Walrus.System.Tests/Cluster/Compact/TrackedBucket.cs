using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using Walrus.Client.S3;
using Walrus.Support.Stores;

namespace Walrus.System.Tests.Cluster.Compact;

/// <summary>A version that S3 has acknowledged.</summary>
internal sealed record StoredVersion(string Key, string Id, string ETag, byte[] Hash);

/// <summary>Writes to a versioned bucket and checks what it reads back. It never retries, so a test sees every failure.</summary>
internal sealed class TrackedBucket(string name, S3Client client, ITestOutputHelper output)
{
    private const int Keys = 16;

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(400);

    // This is the default timeout of the AWS command line.
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly Random _random = new(1);

    public S3Client Client { get; set; } = client;

    public List<StoredVersion> Versions { get; } = [];

    /// <summary>Whether the server is being killed, so that a request may get no response.</summary>
    public bool ExpectsCrash { get; set; }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async Task CreateAsync(string? encoding = null)
    {
        await Client.CreateBucketAsync(name, isPublic: false, Stop, encoding);
        await Client.SetBucketAsync(
            name, "versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>", Stop);
    }

    public Task ConvertAsync() => Client.SetEncodingAsync(name, "compact", Stop);

    public Task<S3StatusBody> GetStatusAsync() => Client.GetStatusAsync(Stop);

    /// <summary>Returns null until the catalog has this release's schema.</summary>
    public async Task<S3SpaceBody?> GetSpaceAsync() => (await GetStatusAsync()).Buckets.Single(bucket => bucket.Name == name).Space;

    public async Task<S3SpaceBody> UntilAsync(string reason, Func<S3SpaceBody, bool> holds)
    {
        S3SpaceBody? space = null;
        TimeSpan waited = await Until(
            reason, async () => (space = await GetSpaceAsync()) is not null && holds(space), () => $"{space}", TimeSpan.FromMinutes(4));
        output.WriteLine($"After {waited.TotalSeconds:F0} s, {reason}: {space}");
        return space!;
    }

    public Task<S3SpaceBody> UntilCompactAsync() =>
        UntilAsync("everything is compact", static space => space is { FullBytes: 0, ConvertingBytes: 0, CompactBytes: > 0 });

    /// <summary>Stores a version under one of a few keys, so that each key gets several.</summary>
    public async Task<StoredVersion> PutAsync(int length)
    {
        string key = $"key-{_random.Next(Keys)}";
        byte[] content = Bytes.Random(_random.Next(), length);
        S3Answer response = await Client.CallAsync(new(HttpMethod.Put, name, key) { Body = content, Timeout = Timeout }, Stop);
        Versions.Add(new(key, response.Headers["x-amz-version-id"], response.Headers["etag"], SHA256.HashData(content)));
        return Versions[^1];
    }

    /// <summary>Stores an object in parts. Its ETag is not a hash of its content.</summary>
    public async Task PutInPartsAsync(string key, int length)
    {
        byte[] content = Bytes.Random(_random.Next(), length);
        S3Answer created = await Client.CallAsync(new(HttpMethod.Post, name, key) { Query = { ["uploads"] = "" }, Body = [] }, Stop);
        string upload = ReadField(created, "UploadId");
        XElement parts = new("CompleteMultipartUpload");
        foreach ((int index, byte[] part) in content.Chunk(5 << 20).Index())
        {
            S3Call put = new(HttpMethod.Put, name, key) { Query = { ["uploadId"] = upload, ["partNumber"] = $"{index + 1}" }, Body = part };
            string etag = (await Client.CallAsync(put, Stop)).Headers["etag"];
            parts.Add(new XElement("Part", new XElement("PartNumber", index + 1), new XElement("ETag", etag)));
        }

        S3Call complete = new(HttpMethod.Post, name, key) { Query = { ["uploadId"] = upload }, Body = Encoding.UTF8.GetBytes($"{parts}") };
        S3Answer completed = await Client.CallAsync(complete, Stop);
        Versions.Add(new(key, completed.Headers["x-amz-version-id"], ReadField(completed, "ETag"), SHA256.HashData(content)));
    }

    public async Task DeleteAsync(StoredVersion version)
    {
        await Client.CallAsync(new(HttpMethod.Delete, name, version.Key) { Query = { ["versionId"] = version.Id } }, Stop);
        Versions.Remove(version);
    }

    public async Task<string[]> ListBlobsAsync(StoredVersion version) =>
        (await Client.GetPlacementAsync(name, version.Key, version.Id, Stop)).BlobIds;

    /// <summary>Lists every version and delete marker with its key, id, date, ETag and size.</summary>
    public async Task<HashSet<string>> ListAsync()
    {
        S3Call list = new(HttpMethod.Get, name) { Query = { ["versions"] = "" } };
        XElement page = await Client.CallAsync(list, "ListVersionsResult", Stop);
        page.Descendants().Where(static field => field.Name.LocalName == "IsLatest").Remove();
        return [.. from entry in page.Elements() where entry.Name.LocalName is "Version" or "DeleteMarker" select entry.Value];
    }

    public async Task AssertIntactAsync()
    {
        foreach (StoredVersion version in Versions)
            await ReadAsync(version);
    }

    /// <summary>Keeps writing and reading until an action has ended. Every request must succeed.</summary>
    public async Task UseDuringAsync(string description, Func<Task> action)
    {
        List<double> seconds = [];
        using PeriodicTimer pace = new(Pace);
        Task running = Task.Run(action);
        try
        {
            do
            {
                long start = Stopwatch.GetTimestamp();
                await PutAsync(_random.Next(70_000, 200_000));
                seconds.Add(Stopwatch.GetElapsedTime(start).TotalSeconds);
                await ReadAsync(Versions[_random.Next(Versions.Count)]);
            }
            while (await pace.WaitForNextTickAsync(Stop) && !running.IsCompleted);
        }
        catch (S3ClientException ex) when (ExpectsCrash && ex.Code is null)
        {
            output.WriteLine($"The crash interrupted a request: {ex.Message}");
        }
        finally
        {
            output.WriteLine($"During {description}: {seconds.Count} puts, of which the slowest took {seconds.Append(0).Max():F1} s");
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            ExpectsCrash = false;
        }

        await running;
    }

    private static string ReadField(S3Answer response, string field) =>
        XElement.Parse(Encoding.UTF8.GetString(response.Body)).Elements().Single(element => element.Name.LocalName == field).Value;

    private async Task ReadAsync(StoredVersion version)
    {
        S3Call get = new(HttpMethod.Get, name, version.Key) { Query = { ["versionId"] = version.Id }, Timeout = Timeout };
        (string etag, byte[] hash) = await Client.CallAsync(
            get,
            static async (response, _, stop) =>
                ($"{response.Headers.ETag}", await SHA256.HashDataAsync(await response.Content.ReadAsStreamAsync(stop), stop)),
            Stop);
        Assert.Equal(version.ETag, etag);
        Assert.Equal(version.Hash, hash);
    }
}
