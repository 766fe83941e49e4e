using System.Net;
using System.Text;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>Recorded S3 objects in each kind of storage, an unfinished upload, and a read-only access key.</summary>
internal static class OldObjects
{
    public const string FirstVersion = "s3-v1";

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

    // The data of the first version does not contain these objects.
    private static readonly string[] PublicInQuilt = ["/public/in a quilt/a", "/public/in a quilt/b"];

    public static async Task FillAsync(OldNetwork network, S3Probe s3)
    {
        await s3.SendAsync(HttpMethod.Put, "/private");
        await s3.SendAsync(HttpMethod.Put, "/public", headers: new() { ["x-amz-acl"] = "public-read" });
        foreach (string path in Lengths.Keys.Concat(PublicInQuilt).Append("/private/deleted"))
            await s3.SendAsync(HttpMethod.Put, path, ContentOf(path));
        await s3.SendAsync(HttpMethod.Put, Copy, headers: new() { ["x-amz-copy-source"] = Uri.EscapeDataString(Copied[1..]) });
        string upload = (await s3.CallAsync($"POST {Upload}?uploads")).ValueOf("UploadId");
        await s3.SendAsync(HttpMethod.Put, Upload, ContentOf(Upload), query: new() { ["uploadId"] = upload, ["partNumber"] = "1" });
        await network.CreateKeyAsync(KeyFile, "read-only=true");
    }

    public static async Task ChangeAsync(S3Probe s3)
    {
        await s3.SendAsync(HttpMethod.Delete, "/private/deleted", expected: HttpStatusCode.NoContent);
        await s3.SendAsync(HttpMethod.Put, Waiting, ContentOf(Waiting));
        await s3.SendAsync(HttpMethod.Put, PublicWaiting, ContentOf(PublicWaiting));
    }

    public static async Task CompleteUploadAsync(S3Probe s3)
    {
        string uploads = await s3.SendAsync(HttpMethod.Get, "/private", query: new() { ["uploads"] = "" });
        Dictionary<string, string> upload = new() { ["uploadId"] = uploads.ValueOf("UploadId") };
        string etag = (await s3.SendAsync(HttpMethod.Get, Upload, query: upload)).ValueOf("ETag");
        string parts = $"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{etag}</ETag></Part></CompleteMultipartUpload>";
        await s3.SendAsync(HttpMethod.Post, Upload, Encoding.UTF8.GetBytes(parts), query: upload);
    }

    public static async Task AssertAsync(OldNetwork network, S3Probe root, string version)
    {
        S3Probe reader = await network.SignInAsync(KeyFile);
        await AssertObjectsAsync(reader, version);
        await reader.SendAsync(HttpMethod.Delete, Waiting, expected: HttpStatusCode.Forbidden);
        await AssertAsOpenAsBeforeAsync(root.Variables["AWS_ENDPOINT_URL"]);
    }

    /// <summary>Asserts that anonymous callers can still read and list the public bucket, and can do nothing else.</summary>
    private static async Task AssertAsOpenAsBeforeAsync(string endpoint)
    {
        string[] reads = ["GET /two blobs", "HEAD /two blobs", "GET ", "GET ?list-type=2", "GET ?location"];
        string[] others =
            ["PUT /new", "DELETE /two blobs", "POST /new?uploads", "GET ?uploads", "GET ?acl", "PUT ?acl", "DELETE ?policy", "DELETE "];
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

    // The content is the repeated path, so that every object is different and the archive still compresses well.
    private static byte[] ContentOf(string path)
    {
        string pattern = Uri.EscapeDataString(path);
        return [.. Enumerable.Range(0, Lengths.GetValueOrDefault(path, 500)).Select(index => (byte)pattern[index % pattern.Length])];
    }
}
