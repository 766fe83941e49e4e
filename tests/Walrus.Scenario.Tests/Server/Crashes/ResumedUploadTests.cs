using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.Crashes;

/// <summary>Tests a resumable upload whose server is killed between two parts.</summary>
public sealed class ResumedUploadTests
{
    private const int Part = 18_000_000;

    [Fact]
    [Suite(Suite.Crashes)]
    public async Task An_upload_resumes_at_the_same_offset_after_the_server_is_killed()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        byte[] bytes = new byte[2 * Part];
        new Random(8).NextBytes(bytes);
        Uri upload;
        await using (ServerProcessHandle server =
            await ServerProcessHandle.StartAsync(ports, data.Path, "--nodes", "10", "--shards", "100"))
        {
            using HttpRequestMessage begin =
                new(HttpMethod.Put, "/v1/blobs?epochs=5") { Content = new ByteArrayContent([]), Headers = { { "Upload-Complete", "?0" } } };
            using HttpResponseMessage begun = await server.Gateway.SendAsync(begin);
            upload = begun.Headers.Location!;
            using HttpResponseMessage first = await server.Gateway.SendAsync(PartOf(upload, bytes[..Part], 0, isLast: false));
            Assert.Equal(HttpStatusCode.NoContent, first.StatusCode);
            await server.KillAsync();
        }

        await using HostedServer again = await HostedServer.StartAsync(ports, data.Path);
        BlobId blob = await FinishAsync(again.Gateway, upload, bytes, Part);
        Assert.Equal(bytes, await new WalrusTestClient(again.Gateway).ReadAsync(blob));
    }

    /// <summary>Queries the upload's offset, sends the remaining bytes, and returns the blob id.</summary>
    internal static async Task<BlobId> FinishAsync(HttpClient gateway, Uri upload, byte[] bytes, int expected)
    {
        using HttpResponseMessage state = await gateway.SendAsync(new HttpRequestMessage(HttpMethod.Head, upload));
        int offset = int.Parse(state.Headers.GetValues("Upload-Offset").Single(), CultureInfo.InvariantCulture);
        Assert.Equal(expected, offset);
        using HttpResponseMessage stored = await gateway.SendAsync(PartOf(upload, bytes[offset..], offset, isLast: true));
        string answer = await stored.Content.ReadAsStringAsync();
        Assert.True(stored.StatusCode == HttpStatusCode.OK, answer);
        using JsonDocument json = JsonDocument.Parse(answer);
        return BlobId.Parse(json.RootElement.GetProperty("newlyCreated").GetProperty("blobObject").GetProperty("blobId").GetString()!);
    }

    private static HttpRequestMessage PartOf(Uri upload, byte[] bytes, int offset, bool isLast) => new(HttpMethod.Patch, upload)
    {
        Content = new ByteArrayContent(bytes) { Headers = { ContentType = new MediaTypeHeaderValue("application/partial-upload") } },
        Headers = { { "Upload-Offset", $"{offset}" }, { "Upload-Complete", isLast ? "?1" : "?0" } },
    };
}
