using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using System.Xml.Linq;
using Walrus.Client.S3;
using Walrus.Servers;

namespace Walrus.Server.Tests;

/// <summary>The same promise for S3: objects in each of their places, an open upload and an access key.</summary>
public sealed class OldBucketTests(PostgresServer postgres)
{
    private const string FirstVersion = "s3-v1";
    private const string Waiting = "/private/waiting", Upload = "/private/upload", KeyFile = "key.json";
    private const string PublicWaiting = "/public/waiting", Copy = "/private/copy", Copied = "/private/two frames";

    private static readonly Dictionary<string, int> Lengths = new()
    {
        ["/private/empty"] = 0,
        ["/private/in a quilt/é"] = 700,
        ["/private/in a quilt/海象"] = 900,
        [Copied] = 66_000,
        ["/public/two blobs"] = 1_900_000,
    };

    // The first version's data lack these.
    private static readonly string[] PublicInQuilt = ["/public/in a quilt/a", "/public/in a quilt/b"];

    [Theory]
    [InlineData(FirstVersion, OldNetwork.Buckets, false)]
    [InlineData(FirstVersion, OldNetwork.Buckets, true)]
    [InlineData("v3", OldNetwork.Buckets, false)]
    [InlineData("v3", OldNetwork.Buckets, true)]
    [InlineData("v3", OldNetwork.BucketsInPostgres, false)]
    public async Task Every_object_of_an_earlier_version_reads_back(string version, string name, bool fromSnapshots)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, name);
        if (fromSnapshots)
            Directory.Delete(Path.Combine(network.Data, "s3"), recursive: true);
        await using HostedServer server = await StartAsync(network, version);
        S3Probe root = new(network.Data), reader = new(network.Data);
        if (fromSnapshots)
            await root.SendAsync(HttpMethod.Post, "/_walrus/restore");
        await CompleteUploadAsync(root);

        string keyFile = await File.ReadAllTextAsync(Path.Combine(network.Root, KeyFile));
        S3KeyBody key = JsonSerializer.Deserialize(keyFile, S3Json.Default.S3KeyBody)!;
        (reader.Variables["AWS_ACCESS_KEY_ID"], reader.Variables["AWS_SECRET_ACCESS_KEY"]) = (key.AccessKey, key.SecretKey!);
        await AssertObjectsAsync(reader, version);
        await reader.SendAsync(HttpMethod.Delete, Waiting, expected: HttpStatusCode.Forbidden);
        await AssertAsOpenAsBeforeAsync(root.Variables["AWS_ENDPOINT_URL"]);

        // Maintenance packs, compacts and cleans up what the earlier version left.
        for (int hour = 0; hour < 2; hour++)
            (await server.Gateway.PostAsJsonAsync("/dev/v1/clock/advance", new { seconds = 3600 })).EnsureSuccessStatusCode().Dispose();
        await AssertObjectsAsync(reader, version);
        await server.StopAsync();
    }

    internal static string[] ServerOptions() => ["--roles", "node,gateway,s3", "--dev", "true", "--s3-port", $"{ServerPorts.FindRow(1)}"];

    /// <summary>Stores what the test expects. The recorder calls it.</summary>
    internal static async Task FillAsync(OldNetwork network, ServerProcessHandle server)
    {
        S3Probe s3 = new(network.Data);
        await s3.SendAsync(HttpMethod.Put, "/private");
        await s3.SendAsync(HttpMethod.Put, "/public", headers: new() { ["x-amz-acl"] = "public-read" });
        foreach (string path in Lengths.Keys.Concat(PublicInQuilt).Append("/private/deleted"))
            await s3.SendAsync(HttpMethod.Put, path, ContentOf(path));
        await s3.SendAsync(HttpMethod.Put, Copy, headers: new() { ["x-amz-copy-source"] = Uri.EscapeDataString(Copied[1..]) });
        string upload = Find("UploadId", await s3.SendAsync(HttpMethod.Post, Upload, query: new() { ["uploads"] = "" }));
        await s3.SendAsync(HttpMethod.Put, Upload, ContentOf(Upload), query: new() { ["uploadId"] = upload, ["partNumber"] = "1" });
        await File.WriteAllTextAsync(
            Path.Combine(network.Root, KeyFile),
            await s3.SendAsync(HttpMethod.Post, "/_walrus/keys", query: new() { ["read-only"] = "true" }));

        // The keeper packs the small files and saves all names. The second snapshot has only the later changes.
        (await server.Gateway.PostAsJsonAsync("/dev/v1/clock/advance", new { seconds = 1000 })).EnsureSuccessStatusCode().Dispose();
        await s3.SendAsync(HttpMethod.Delete, "/private/deleted", expected: HttpStatusCode.NoContent);
        await s3.SendAsync(HttpMethod.Put, Waiting, ContentOf(Waiting));
        await s3.SendAsync(HttpMethod.Put, PublicWaiting, ContentOf(PublicWaiting));
        await s3.SendAsync(HttpMethod.Post, "/_walrus/snapshot");
    }

    private async Task<HostedServer> StartAsync(OldNetwork network, string version)
    {
        if (network.Name != OldNetwork.BucketsInPostgres)
            return await HostedServer.StartAsync(ServerPorts.Find(), network.Data, ServerOptions());

        string database = await postgres.CreateDatabaseAsync($"old_buckets_{version}");
        await postgres.LoadAsync(database, network.Dump);
        return await HostedServer.StartAsync(
            ServerProcessHandle.Arguments(ServerPorts.Find(), network.Data, [.. ServerOptions(), "--journal", "postgres"]),
            new Dictionary<string, string> { ["ConnectionStrings__walrusdb"] = database });
    }

    private static async Task CompleteUploadAsync(S3Probe s3)
    {
        string uploads = await s3.SendAsync(HttpMethod.Get, "/private", query: new() { ["uploads"] = "" });
        Dictionary<string, string> upload = new() { ["uploadId"] = Find("UploadId", uploads) };
        string etag = Find("ETag", await s3.SendAsync(HttpMethod.Get, Upload, query: upload));
        string parts = $"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{etag}</ETag></Part></CompleteMultipartUpload>";
        await s3.SendAsync(HttpMethod.Post, Upload, Encoding.UTF8.GetBytes(parts), query: upload);
    }

    /// <summary>Anyone could read and list the public bucket, and do nothing else.</summary>
    private static async Task AssertAsOpenAsBeforeAsync(string endpoint)
    {
        string[] reads = ["GET /two blobs", "HEAD /two blobs", "GET ", "GET ?list-type=2", "GET ?location", "GET ?acl"];
        string[] others = ["PUT /new", "DELETE /two blobs", "POST /new?uploads", "GET ?uploads", "PUT ?acl", "DELETE ?policy", "DELETE "];
        using HttpClient anonymous = new();
        foreach (string bucket in (string[])["public", "private"])
        {
            foreach (string line in reads.Concat(others))
            {
                string[] words = line.Split(' ', 2);
                using HttpRequestMessage request = new(new HttpMethod(words[0]), $"{endpoint}/{bucket}{words[1]}");
                using HttpResponseMessage answer = await anonymous.SendAsync(request);
                int expected = bucket == "public" && reads.Contains(line) ? 200 : 403;
                Assert.Equal((bucket, line, expected), (bucket, line, (int)answer.StatusCode));
            }
        }
    }

    private static async Task AssertObjectsAsync(S3Probe s3, string version)
    {
        string[] later = version == FirstVersion ? [] : [.. PublicInQuilt, PublicWaiting, Copy];
        foreach (string path in Lengths.Keys.Concat([Waiting, Upload, .. later]))
            Assert.Equal(Encoding.UTF8.GetString(ContentOf(path == Copy ? Copied : path)), await s3.SendAsync(HttpMethod.Get, path));
        await s3.SendAsync(HttpMethod.Get, "/private/deleted", expected: HttpStatusCode.NotFound);
    }

    // The path, repeated: every object is different, and the archive stays small.
    private static byte[] ContentOf(string path)
    {
        string pattern = Uri.EscapeDataString(path);
        return [.. Enumerable.Range(0, Lengths.GetValueOrDefault(path, 500)).Select(index => (byte)pattern[index % pattern.Length])];
    }

    private static string Find(string element, string xml) =>
        XElement.Parse(xml).Descendants().Single(found => found.Name.LocalName == element).Value;
}
