using System.Net;
using System.Text.Json;
using System.Xml.Linq;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.SecurityToken.Model;
using Walrus.Network.Support.S3;

namespace Walrus.Scenario.Tests.Server.Serving;

/// <summary>Tests that <c>--s3-request-log</c> tells what has happened to each key.</summary>
[LinuxOnly]
public sealed class RequestLogTests : IAsyncDisposable
{
    private readonly ServedSite _site = new(disks: 1);

    private string Log => _site.PathOf("requests.log");

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task A_deletion_that_undo_or_a_lock_refuses_does_not_look_successful()
    {
        await StartAsync();
        await SendAsync("PUT /photos");
        await SendAsync("PUT /vault", headers: new() { ["x-amz-bucket-object-lock-enabled"] = "true" });
        string kept = await PutAsync("photos", "kept"), held = await PutAsync("vault", "held");
        await SendAsync("PUT /vault/held?legal-hold", "<LegalHold><Status>ON</Status></LegalHold>");

        await SendAsync("POST /photos?delete", $"<Delete>{Entry("kept", kept)}<Object><Key>other</Key></Object></Delete>");
        await SendAsync("POST /vault?delete", $"<Delete><Quiet>true</Quiet>{Entry("held", held)}</Delete>");
        await SendAsync($"DELETE /_walrus/versions/vault?key=held&versionId={held}", expected: HttpStatusCode.Forbidden);
        await SendAsync($"DELETE /_walrus/versions/photos?key=kept&versionId={kept}", expected: HttpStatusCode.NoContent);
        IReadOnlyCollection<string> warnings = _site.Server.Log;
        await _site.StopAsync();

        JsonElement[] bulks = Read("DeleteObjects");
        AssertLines(["photos 200 1", "vault 200 1"], bulks.Select(static line => Show(line, "bucket", "status", "refused")));
        AssertLines(
            ["kept refused AccessDenied", "other deleted -", "held refused AccessDenied"],
            from line in bulks from key in line.GetProperty("deletions").EnumerateArray() select Show(key, "key", "outcome", "error"));
        AssertLines(
            [$"vault held {held} 403", $"photos kept {kept} 204"],
            Read("DeleteVersion").Select(static line => Show(line, "bucket", "key", "version", "status")));
        Assert.Contains(warnings, static line => line.Contains("refused DeleteObjects on 'photos/kept'", StringComparison.Ordinal));

        static string Entry(string key, string version) => $"<Object><Key>{key}</Key><VersionId>{version}</VersionId></Object>";
    }

    [Fact]
    public async Task A_copy_names_its_source_even_if_it_fails()
    {
        await StartAsync();
        await SendAsync("PUT /photos");
        string version = await PutAsync("photos", "a b");
        string upload = Find(await SendAsync("POST /photos/parts?uploads"), "UploadId");

        await SendAsync("PUT /photos/copy", headers: From("/photos/a%20b"));
        await SendAsync("PUT /photos/copy", headers: From("/missing/c"), expected: HttpStatusCode.NotFound);
        await SendAsync("PUT /photos/copy", headers: From("nothing"), expected: HttpStatusCode.BadRequest);
        await SendAsync($"PUT /photos/parts?partNumber=1&uploadId={upload}", headers: From("/photos/a%20b"));
        await _site.StopAsync();

        AssertLines([$"photos a b {version}", "missing c -", null], Read("CopyObject").Select(ShowSource));
        Assert.Equal($"photos a b {version}", ShowSource(Assert.Single(Read("UploadPartCopy"))));

        static Dictionary<string, string> From(string source) => new() { ["x-amz-copy-source"] = source };

        static string? ShowSource(JsonElement line) =>
            line.TryGetProperty("source", out JsonElement source) ? Show(source, "bucket", "key", "version") : null;
    }

    [Fact]
    public async Task A_malformed_request_has_a_line_without_its_query()
    {
        await StartAsync();
        string longKey = new('k', 1025);
        string[] targets = ["/photos/a?versionId=wrong&Signature=private", $"/photos/{longKey}", "/photos/b?Signature=private%FF"];
        List<string> ids = [];
        foreach (string target in targets)
            ids.Add(Find((await _site.SendAsync(new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1{target}"))).Text, "RequestId"));
        await _site.StopAsync();

        AssertLines(
            [$"{ids[0]} /photos/a InvalidArgument", $"{ids[1]} /photos/{longKey} KeyTooLongError", $"{ids[2]} /photos/b InvalidURI"],
            Read("Unknown").Select(static line => Show(line, "id", "path", "error")));
        Assert.All(Read("Unknown"), static line => Assert.Equal("127.0.0.1 GET 400", Show(line, "address", "method", "status")));
        Assert.DoesNotContain("private", await File.ReadAllTextAsync(Log), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_line_has_the_bytes_received_and_sent_and_names_a_session_under_its_parent()
    {
        await StartAsync();
        await SendAsync("PUT /saves");
        await SendAsync("PUT /_walrus/keys", """{"accessKey": "game", "secretKey": "game-secret"}""");
        string endpoint = _site.Root.Variables["AWS_ENDPOINT_URL"];
        using SocketsHttpHandler connections = new();
        Credentials session =
            await Sessions.AssumeAsync(endpoint, new BasicAWSCredentials("game", "game-secret"), connections, Sessions.Order());
        using AmazonS3Client sdk =
            new(session, new AmazonS3Config { ServiceURL = endpoint, AuthenticationRegion = "us-east-1", ForcePathStyle = true });

        await sdk.PutObjectAsync(new() { BucketName = "saves", Key = "42", InputStream = new MemoryStream(new byte[700_000]) });
        using (GetObjectResponse whole = await sdk.GetObjectAsync("saves", "42"))
            await whole.ResponseStream.CopyToAsync(Stream.Null);
        await sdk.GetObjectMetadataAsync("saves", "42");
        await SendAsync("GET /saves/42", headers: new() { ["range"] = "bytes=10-109" }, expected: HttpStatusCode.PartialContent);
        string listing = await SendAsync("GET /saves");
        await _site.StopAsync();

        AssertLines(
            ["700000 0", "0 700000", "0 100", "0 0", $"0 {listing.Length}"],
            ReadAll("PutObject", "GetObject", "HeadObject", "ListObjects").Select(static line => Show(line, "received", "sent")));
        Assert.All(
            ReadAll("AssumeRole", "PutObject"),
            line => Assert.Equal($"game {session.AccessKeyId} player-42", Show(line, "accessKey", "session", "sessionName")));
        string log = await File.ReadAllTextAsync(Log);
        Assert.All([session.SecretAccessKey, session.SessionToken], hidden => Assert.DoesNotContain(hidden, log, StringComparison.Ordinal));

        IEnumerable<JsonElement> ReadAll(params string[] operations) => operations.SelectMany(Read);
    }

    /// <summary>A line is added after its response has been sent, so the next request's line may come first.</summary>
    private static void AssertLines(string?[] expected, IEnumerable<string?> actual) =>
        Assert.Equal(expected.Order(StringComparer.Ordinal), actual.Order(StringComparer.Ordinal));

    private static string Show(JsonElement line, params string[] fields) =>
        string.Join(' ', fields.Select(field => line.TryGetProperty(field, out JsonElement value) ? value.ToString() : "-"));

    private static string Find(string xml, string name) => XElement.Parse(xml).Descendants().First(e => e.Name.LocalName == name).Value;

    private Task StartAsync()
    {
        (_site.Options["s3-request-log"], _site.Options["s3-undo"]) = (Log, "7d");
        return _site.RestartAsync();
    }

    private JsonElement[] Read(string operation) =>
        [.. File.ReadLines(Log).Select(static text => JsonElement.Parse(text)).Where(line => Show(line, "operation") == operation)];

    /// <summary>Stores the only object of a bucket, and returns its version.</summary>
    private async Task<string> PutAsync(string bucket, string key)
    {
        await SendAsync($"PUT /{bucket}/{key}", "content");
        return Find(await SendAsync($"GET /{bucket}?versions"), "VersionId");
    }

    private async Task<string> SendAsync(
        string line, string? body = null, Dictionary<string, string>? headers = null, HttpStatusCode expected = HttpStatusCode.OK)
    {
        string[] words = line.Split(' ', 2);
        (HttpStatusCode status, string text) = await _site.SendAsync(_site.Sign(words[0], $"http://127.0.0.1{words[1]}", body, headers));
        Assert.True(status == expected, $"{line}: {status} {text}");
        return text;
    }
}
