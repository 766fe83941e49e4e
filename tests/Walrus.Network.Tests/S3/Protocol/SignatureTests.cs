using System.Globalization;
using System.Net.Sockets;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;

namespace Walrus.Network.Tests.S3.Protocol;

public sealed class SignatureTests(Networks networks)
{
    private sealed class FixedTime(DateTimeOffset now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }

    [Theory, Scenario]
    [InlineData("")]
    [InlineData("STREAMING-AWS4-HMAC-SHA256-PAYLOAD")]
    [InlineData("STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER")]
    [InlineData("STREAMING-UNSIGNED-PAYLOAD-TRAILER")]
    public async Task Request_with_any_modified_byte_is_not_stored(string form)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        Uri server = await bucket.Network.S3.ListenAsync();
        string request = WriteRequest(bucket, server, form);

        for (int position = 0; position < request.Length; position++)
        {
            foreach (char other in new[] { '~', '7' }.Where(other => other != request[position]))
            {
                string changed = $"{request[..position]}{other}{request[(position + 1)..]}";
                Assert.True(await SendAsync(server, changed) is >= 400 and not 500, changed);
            }
        }

        Assert.Empty(await bucket.ListAsync());
        Assert.Equal(200, await SendAsync(server, request));
        await bucket.AssertHoldsAsync("a+b/../c", "123456789".ToUtf8());
    }

    [Theory]
    [InlineData("3\r\nabc\r\n0\r\n\r\n", "400 MalformedTrailerError")]
    [InlineData("3\r\nabc\r\n0\r\nx-amz-checksum-crc32:NSRBwg==\n\r\n\r\n", "200")]
    [InlineData("3\r\nabc\r\n", "400 IncompleteBody")]
    [InlineData("2\r\nab\r\n0\r\n\r\n", "400 IncompleteBody")]
    [InlineData("4\r\nabcd\r\n0\r\n\r\n", "400 IncompleteBody")]
    [InlineData("ffffffffffffffff\r\nabc", "400 IncompleteBody")]
    public async Task Chunked_body_must_match_its_declared_length_and_trailer(string body, string outcome)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        const string Headers =
            "x-amz-content-sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER|x-amz-decoded-content-length: 3|x-amz-trailer: x-amz-checksum-crc32";

        (await bucket.SendAsync("PUT key", body.ToUtf8(), Headers)).Is(outcome);

        Assert.Equal(outcome == "200" ? ["key"] : [], await bucket.ListAsync());
    }

    [Theory]
    [InlineData("x-amz-checksum-crc32", "400 BadDigest")]
    [InlineData("x-amz-checksum-crc32c", "400 InvalidRequest")]
    public async Task Wrong_checksum_header_is_rejected_even_if_the_trailer_is_correct(string header, string outcome)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        string headers = $"x-amz-content-sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER|x-amz-decoded-content-length: 3|{header}: AAAAAA==";
        byte[] body = "3\r\nabc\r\n0\r\nx-amz-checksum-crc32:NSRBwg==\r\n\r\n".ToUtf8();

        (await bucket.SendAsync("PUT key", body, $"{headers}|x-amz-trailer: x-amz-checksum-crc32")).Is(outcome);
    }

    [Fact]
    public async Task Expired_invalid_and_incomplete_signatures_are_rejected()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        string path = $"/{bucket.Name}/key";
        HttpRequestMessage extended = Signer(0).CreateRequest(HttpMethod.Put, path);
        extended.Headers.Add("x-amz-meta-added", "later");

        (await bucket.SendAsync(extended)).Is("403 AccessDenied");
        (await bucket.SendAsync(Signer(-16).CreateRequest(HttpMethod.Put, path))).Is("403 RequestTimeTooSkewed");
        (await bucket.SendAsync(Signer(16).CreateRequest(HttpMethod.Put, path))).Is("403 RequestTimeTooSkewed");
        (await bucket.SendAsync(Link(-61, TimeSpan.FromHours(1)))).Is("403 AccessDenied");
        (await bucket.SendAsync(Link(0, TimeSpan.FromDays(8)))).Is("400 AuthorizationQueryParametersError");
        (await (bucket with { Key = bucket.Key! with { SecretKey = "another" } }).SendAsync("PUT key")).Is("403 SignatureDoesNotMatch");
        (await (bucket with { Key = bucket.Key! with { AccessKey = "another" } }).SendAsync("PUT key")).Is("403 InvalidAccessKeyId");
        (await (bucket with { Key = null }).SendAsync("PUT key?AWSAccessKeyId=a&Signature=b&Expires=1")).Is("403 AccessDenied");
        Assert.Empty(await bucket.ListAsync());
        (await bucket.SendAsync(Link(-50, TimeSpan.FromHours(1)))).Is("200");

        S3Signer Signer(int minutes) =>
            new(new Uri(bucket.Network.S3.Url), bucket.Key!.AccessKey, bucket.Key.SecretKey, new FixedTime(
                DateTimeOffset.UtcNow.AddMinutes(minutes)));

        HttpRequestMessage Link(int minutes, TimeSpan lifetime) =>
            new(HttpMethod.Put, Signer(minutes).Presign(HttpMethod.Put, path, lifetime));
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Access_key_is_limited_to_its_permissions(Database database)
    {
        TestBucket root = await networks.CreateBucketAsync(database), other = await networks.CreateBucketAsync(database);
        await root.PutAsync("key", [1]);
        TestBucket reader = await root.WithNewKeyAsync("read-only=true"), narrow = await root.WithNewKeyAsync($"bucket={other.Name}");
        TestBucket stranger = await root.WithNewKeyAsync("user=stranger"), anonymous = root with { Key = null };
        string[] writes = ["PUT key", "DELETE key", "POST ?delete", "POST key?uploads", "DELETE ", "POST /_walrus/keys",
            "GET /_walrus/keys", "POST /_walrus/restore",
            "GET /_walrus/verify"];
        string[] reads =
            ["GET key", "GET missing", "GET ", "GET ?list-type=2", "GET ?uploads", "GET key?walrus", "GET key?attributes", "GET ?acl"];

        foreach (TestBucket caller in new[] { reader, narrow, stranger, anonymous })
        {
            foreach (string line in caller == reader ? writes : [.. writes, .. reads])
                (await caller.SendAsync(line)).Is("403 AccessDenied");
        }

        (await narrow.SendAsync($"PUT /{other.Name}/loot", headers: $"x-amz-copy-source: {root.Name}/key")).Is("403 AccessDenied");
        (await narrow.SendAsync("PUT /third")).Is("403 AccessDenied");
        (await reader.SendAsync("PUT /third")).Is("403 AccessDenied");
        (await stranger.SendAsync("PUT ")).Is("409 BucketAlreadyExists");
        Assert.Equal([other.Name], (await narrow.GetAsync("/")).All("Name"));
        Assert.Empty((await stranger.GetAsync("/_walrus/status")).Json(S3Json.Default.S3StatusBody).Buckets);
        Assert.DoesNotContain(reader.Key!.SecretKey, (await root.GetAsync("/_walrus/keys")).Text, StringComparison.Ordinal);

        await reader.AssertHoldsAsync("key", [1]);
        await root.DeleteAsync($"/_walrus/keys/{reader.Key.AccessKey}");
        (await reader.SendAsync("GET key")).Is("403 InvalidAccessKeyId");
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_key_for_one_bucket_cannot_delete_create_or_reconfigure_it(bool isPublic)
    {
        TestBucket root = await networks.CreateBucketAsync(isPublic: isPublic), narrow = await root.WithNewKeyAsync($"bucket={root.Name}");

        (await narrow.SendAsync("DELETE ")).Is("403 AccessDenied");
        (await narrow.SendAsync("PUT ")).Is("200");
        (await narrow.SendAsync("PUT ", headers: "x-amz-acl: public-read")).Is(isPublic ? "200" : "403 AccessDenied");
        await narrow.PutAsync("key", [1]);
        (await (root with { Key = null }).SendAsync("GET key")).Is(isPublic ? "200" : "403 AccessDenied");

        await narrow.DeleteAsync("key");
        await root.DeleteAsync("");
        (await narrow.SendAsync("PUT ", headers: "x-amz-acl: public-read")).Is("403 AccessDenied");
        (await root.SendAsync("GET ")).Is("404 NoSuchBucket");
    }

    [Fact]
    public async Task Public_bucket_allows_anonymous_reads_but_not_writes()
    {
        TestBucket bucket = await networks.CreateBucketAsync(isPublic: true), anonymous = bucket with { Key = null };
        await bucket.PutAsync("key", [1]);

        await anonymous.AssertHoldsAsync("key", [1]);
        (await anonymous.SendAsync("PUT key", [2])).Is("403 AccessDenied");
        (await anonymous.SendAsync("GET key?response-content-type=text/html")).Is("400 InvalidRequest");
    }

    private static string WriteRequest(TestBucket bucket, Uri server, string form)
    {
        const string Trailer = "x-amz-checksum-crc32:y/Q5Jg==";
        FixedTime time = new(DateTimeOffset.UtcNow);
        SignatureV4 signer = new(bucket.Key!.SecretKey, time.GetUtcNow());
        bool isSigned = form.Contains("HMAC", StringComparison.Ordinal), hasTrailer = form.EndsWith("TRAILER", StringComparison.Ordinal);
        Dictionary<string, string> headers = new() { ["content-length"] = $"{WriteBody("").Length}", ["x-amz-meta-a"] = "b" };
        if (form.Length > 0)
            (headers["x-amz-content-sha256"], headers["x-amz-decoded-content-length"]) = (form, "9");
        if (hasTrailer)
            headers["x-amz-trailer"] = "x-amz-checksum-crc32";

        using HttpRequestMessage request = new S3Signer(server, bucket.Key.AccessKey, bucket.Key.SecretKey, time)
            .CreateRequest(HttpMethod.Put, $"/{bucket.Name}/a+b/../c", new() { ["x-id"] = "PutObject" }, headers, "123456789".ToUtf8());
        string lines = string.Concat(request.Headers.NonValidated.Concat(request.Content!.Headers.NonValidated).Select(
            static header => $"{header.Key}: {header.Value}\r\n"));
        return $"PUT {request.RequestUri!.PathAndQuery} HTTP/1.1\r\n{lines}\r\n"
            + $"{WriteBody(request.Headers.NonValidated["Authorization"].ToString()[^64..])}";

        string WriteBody(string signature)
        {
            string body = "";
            foreach (string chunk in new[] { "12345", "6789", "" })
            {
                signature = signer.SignChunk(signature, SignatureV4.Hash(chunk.ToUtf8()));
                body += $"{chunk.Length}{(isSigned ? $";chunk-signature={signature}" : "")}\r\n{chunk}{(chunk.Length > 0 ? "\r\n" : "")}";
            }

            if (hasTrailer)
                body += $"{Trailer}\r\n{(isSigned ? $"x-amz-trailer-signature:{signer.SignTrailer(signature, $"{Trailer}\n")}\r\n" : "")}";
            return form.Length == 0 ? "123456789" : $"{body}\r\n";
        }
    }

    /// <summary>
    /// Sends a raw request. Extra line endings let the server finish parsing a request whose last line ending was corrupted.
    /// </summary>
    private static async Task<int> SendAsync(Uri server, string request)
    {
        using TcpClient client = new();
        await client.ConnectAsync(server.Host, server.Port);
        await client.GetStream().WriteAsync($"{request}\r\n\r\n".ToUtf8());
        using StreamReader answer = new(client.GetStream());
        return int.Parse((await answer.ReadLineAsync())!.Split(' ')[1], CultureInfo.InvariantCulture);
    }
}
