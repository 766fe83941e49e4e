using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using System.Xml.Linq;
using Walrus.Client.S3;

namespace Walrus.Server.Tests;

/// <summary>The same promise for S3: objects in each of their places, an open upload and an access key.</summary>
public sealed class OldBucketTests
{
    private const string Waiting = "/private/waiting", Upload = "/private/upload", KeyFile = "key.json";

    private static readonly Dictionary<string, int> Lengths = new()
    {
        ["/private/empty"] = 0,
        ["/private/in a quilt/é"] = 700,
        ["/private/in a quilt/海象"] = 900,
        ["/private/two frames"] = 66_000,
        ["/public/two blobs"] = 1_900_000,
    };

    [Theory]
    [InlineData("s3-v1", false)]
    [InlineData("s3-v1", true)]
    public async Task Every_object_of_an_earlier_version_reads_back(string version, bool fromSnapshots)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Buckets);
        if (fromSnapshots)
            Directory.Delete(Path.Combine(network.Data, "s3"), recursive: true);
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(ServerPorts.Find(), network.Data, ServerOptions());
        S3Probe root = new(network.Data), reader = new(network.Data);
        if (fromSnapshots)
            await root.SendAsync(HttpMethod.Post, "/_walrus/restore");

        Dictionary<string, string> upload = new() { ["uploadId"] = Find("UploadId", await root.SendAsync(HttpMethod.Get, "/private", query: new() { ["uploads"] = "" })) };
        string part = $"<Part><PartNumber>1</PartNumber><ETag>{Find("ETag", await root.SendAsync(HttpMethod.Get, Upload, query: upload))}</ETag></Part>";
        await root.SendAsync(HttpMethod.Post, Upload, Encoding.UTF8.GetBytes($"<CompleteMultipartUpload>{part}</CompleteMultipartUpload>"), query: upload);

        S3KeyBody key = JsonSerializer.Deserialize(await File.ReadAllTextAsync(Path.Combine(network.Root, KeyFile)), S3Json.Default.S3KeyBody)!;
        (reader.Variables["AWS_ACCESS_KEY_ID"], reader.Variables["AWS_SECRET_ACCESS_KEY"]) = (key.AccessKey, key.SecretKey!);
        foreach (string path in Lengths.Keys.Append(Waiting).Append(Upload))
            Assert.Equal(Encoding.UTF8.GetString(ContentOf(path)), await reader.SendAsync(HttpMethod.Get, path));
        await reader.SendAsync(HttpMethod.Get, "/private/deleted", expected: HttpStatusCode.NotFound);
        await reader.SendAsync(HttpMethod.Delete, Waiting, expected: HttpStatusCode.Forbidden);
    }

    internal static string[] ServerOptions() => ["--roles", "node,gateway,s3", "--dev", "true", "--s3-port", $"{ServerPorts.FindRow(1)}"];

    /// <summary>Stores what the test expects. The recorder calls it.</summary>
    internal static async Task FillAsync(OldNetwork network, ServerProcessHandle server)
    {
        S3Probe s3 = new(network.Data);
        await s3.SendAsync(HttpMethod.Put, "/private");
        await s3.SendAsync(HttpMethod.Put, "/public", headers: new() { ["x-amz-acl"] = "public-read" });
        foreach (string path in Lengths.Keys.Append("/private/deleted"))
            await s3.SendAsync(HttpMethod.Put, path, ContentOf(path));
        string upload = Find("UploadId", await s3.SendAsync(HttpMethod.Post, Upload, query: new() { ["uploads"] = "" }));
        await s3.SendAsync(HttpMethod.Put, Upload, ContentOf(Upload), query: new() { ["uploadId"] = upload, ["partNumber"] = "1" });
        await File.WriteAllTextAsync(Path.Combine(network.Root, KeyFile), await s3.SendAsync(HttpMethod.Post, "/_walrus/keys", query: new() { ["read-only"] = "true" }));

        // The keeper packs the small files and saves all names. The second snapshot has only the later changes.
        (await server.Gateway.PostAsJsonAsync("/dev/v1/clock/advance", new { seconds = 1000 })).EnsureSuccessStatusCode().Dispose();
        await s3.SendAsync(HttpMethod.Delete, "/private/deleted", expected: HttpStatusCode.NoContent);
        await s3.SendAsync(HttpMethod.Put, Waiting, ContentOf(Waiting));
        await s3.SendAsync(HttpMethod.Post, "/_walrus/snapshot");
    }

    // The path, repeated: every object is different, and the archive stays small.
    private static byte[] ContentOf(string path)
    {
        string pattern = Uri.EscapeDataString(path);
        return [.. Enumerable.Range(0, Lengths.GetValueOrDefault(path, 500)).Select(index => (byte)pattern[index % pattern.Length])];
    }

    private static string Find(string element, string xml) => XElement.Parse(xml).Descendants().Single(found => found.Name.LocalName == element).Value;
}
