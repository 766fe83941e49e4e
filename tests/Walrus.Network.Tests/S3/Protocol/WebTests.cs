using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Protocol.Requests;
using Walrus.Testing;

namespace Walrus.Network.Tests.S3.Protocol;

/// <summary>Tests the ways in which web applications use S3: presigned URLs, forms and cross-origin requests.</summary>
public sealed class WebTests(Networks networks)
{
    private const string AllowOrigin = "Access-Control-Allow-Origin";

    [Fact]
    public async Task Version_2_presigned_URL_is_valid_only_for_the_signed_request()
    {
        TestBucket bucket = await networks.CreateBucketAsync(), anonymous = bucket with { Key = null };
        await bucket.PutAsync("a b", [1]);
        long expires = DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 600;

        Assert.Equal([1], (await anonymous.SendLinkAsync($"a%20b?{Sign("GET", expires)}")).Is("200").Body);
        (await anonymous.SendLinkAsync($"a%20b?{Sign("GET", expires)}&acl")).Is("403 SignatureDoesNotMatch");
        (await anonymous.SendLinkAsync($"a%20b?{Sign("GET", expires)}&response-content-type=text/html")).Is("403 SignatureDoesNotMatch");
        (await anonymous.SendLinkAsync($"a%20b?{Sign("PUT", expires)}&legal-hold", HttpMethod.Put)).Is("403 SignatureDoesNotMatch");
        (await anonymous.SendLinkAsync($"a%20b?{Sign("PUT", expires)}&x-amz-acl=public-read", HttpMethod.Put))
            .Is("403 SignatureDoesNotMatch");
        (await anonymous.SendLinkAsync($"a%20b?{Sign("GET", expires - 700)}")).Is("403 AccessDenied");
        (await anonymous.SendLinkAsync($"a%20b?{Sign("GET", expires + (7 * 86_400) - 600)}")).Is("200");
        (await anonymous.SendLinkAsync($"a%20b?{Sign("GET", expires + (8 * 86_400))}")).Is("400 AuthorizationQueryParametersError");

        string Sign(string method, long time)
        {
            string signature = SignatureV2.Sign(bucket.Key!.SecretKey, $"{method}\n\n\n{time}\n/{bucket.Name}/a%20b");
            return $"AWSAccessKeyId={bucket.Key.AccessKey}&Expires={time}&Signature={Uri.EscapeDataString(signature)}";
        }
    }

    [Theory]
    [InlineData("key", "users/1/${filename}", 100, "204")]
    [InlineData("key", "users/2/a", 100, "403 AccessDenied")]
    [InlineData("acl", "public-read", 100, "403 AccessDenied")]
    [InlineData("Content-Type", "image/png,text/html", 100, "403 AccessDenied")]
    [InlineData("Content-Type", "image/png", 9, "400 EntityTooSmall")]
    [InlineData("Content-Type", "image/png", 100_001, "400 EntityTooLarge")]
    [InlineData("Content-Type", "image/png", 100_000, "204")]
    public async Task Form_upload_succeeds_only_if_its_policy_allows_it(string field, string value, int length, string outcome)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        Dictionary<string, string> fields = new() { ["key"] = "users/1/file.bin", ["Content-Type"] = "image/png", [field] = value };
        string conditions =
            """["starts-with", "$key", "users/1/"], ["starts-with", "$Content-Type", "image/"], ["content-length-range", 10, 100000]""";

        Reply reply = (await bucket.PostFormAsync(fields, TestBucket.Bytes(length), conditions)).Is(outcome);

        Assert.Equal("*", reply.Headers[AllowOrigin]);
        Assert.Equal(outcome == "204" ? ["users/1/file.bin"] : [], await bucket.ListAsync());
        if (outcome != "204")
            return;
        Assert.Equal("image/png", (await bucket.GetAsync("users/1/file.bin")).Headers["Content-Type"]);
        await bucket.AssertHoldsAsync("users/1/file.bin", TestBucket.Bytes(length));
        (await (bucket with { Key = null }).SendAsync("GET users/1/file.bin")).Is("403 AccessDenied");
    }

    [Fact]
    public async Task Any_origin_can_read_public_files_until_CORS_rules_are_set()
    {
        TestBucket bucket = await networks.CreateBucketAsync(isPublic: true), page = bucket with { Key = null };
        await bucket.PutAsync("key", [1]);
        Assert.Equal("*", (await page.GetAsync("key")).Headers[AllowOrigin]);
        (await PreflightAsync("https://any.example", "PUT")).Is("403 AccessForbidden");

        await bucket.SetAsync("?cors", "CORSConfiguration", """
            <CORSRule><AllowedOrigin>https://*.app.example</AllowedOrigin>
            <AllowedMethod>GET</AllowedMethod><AllowedMethod>PUT</AllowedMethod>
            <AllowedHeader>x-amz-*</AllowedHeader><ExposeHeader>ETag</ExposeHeader></CORSRule>
            """);

        Assert.Equal(
            "https://a.app.example", (await page.SendAsync("GET missing", headers: "Origin: https://a.app.example")).Headers[AllowOrigin]);
        Reply foreign = await page.GetAsync("key", "Origin: https://app.example.net");
        Assert.Equal((false, "Origin"), (foreign.Headers.ContainsKey(AllowOrigin), foreign.Headers["Vary"]));
        (await PreflightAsync("https://a.app.example", "PUT")).Is("200");
        (await PreflightAsync("https://a.app.example", "DELETE")).Is("403 AccessForbidden");

        Task<Reply> PreflightAsync(string origin, string method) => page.SendAsync(
            "OPTIONS key", headers: $"Origin: {origin}|Access-Control-Request-Method: {method}|Access-Control-Request-Headers: x-amz-acl");
    }

    [Fact]
    public async Task URL_signed_for_an_origin_works_from_it_regardless_of_CORS_rules()
    {
        const string Dashboard = "https://dashboard.example", Claim = "walrus-origin=https%3A%2F%2Fdashboard.example";
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.Network.S3.CreateBucketAsync(bucket.Name, publicReads: true, corsOrigins: ["https://app.example"]);
        S3Signer signer = new(new Uri(bucket.Network.S3.Url), bucket.Key!.AccessKey, bucket.Key.SecretKey, TimeProvider.System);
        string plain = Presign([]), signed = Presign(new() { [S3Extensions.OriginParameter] = Dashboard });

        (await SendAsync(HttpMethod.Options, signed, Dashboard)).Is("200");
        Assert.Equal(Dashboard, (await SendAsync(HttpMethod.Put, signed, Dashboard)).Is("200").Headers[AllowOrigin]);

        (await SendAsync(HttpMethod.Options, signed, "https://other.example")).Is("403 AccessForbidden");
        (await SendAsync(HttpMethod.Options, plain, Dashboard)).Is("403 AccessForbidden");
        (await SendAsync(HttpMethod.Put, $"{plain}&{Claim}", Dashboard)).Is("403 SignatureDoesNotMatch");
        Reply anonymous = await SendAsync(HttpMethod.Get, $"{plain.Split('?')[0]}?{Claim}", Dashboard);
        Assert.False(anonymous.Is("200").Headers.ContainsKey(AllowOrigin));

        string Presign(Dictionary<string, string> query) =>
            signer.Presign(HttpMethod.Put, $"/{bucket.Name}/key", TimeSpan.FromMinutes(5), query).OriginalString;

        Task<Reply> SendAsync(HttpMethod method, string link, string origin) => bucket.SendAsync(
            new HttpRequestMessage(method, link) { Headers = { { "Origin", origin }, { "Access-Control-Request-Method", "PUT" } } });
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Bucket_reports_its_object_counts_and_sizes(Database database)
    {
        TestBucket bucket = await networks.CreateBucketAsync(database);
        Assert.Equal(new S3SizeBody(0, 0, 0, 0), (await bucket.GetAsync("?walrus")).Json(S3Json.Default.S3SizeBody));
        await bucket.Network.S3.CreateBucketAsync(bucket.Name, versioning: true);
        foreach ((string key, int size) in new[] { ("a", 1), ("a", 20), ("b", 300), ("c", 4000) })
            await bucket.PutAsync(key, new byte[size]);
        await bucket.DeleteAsync("c");

        Assert.Equal(new S3SizeBody(2, 320, 3, 4001), (await bucket.GetAsync("?walrus")).Json(S3Json.Default.S3SizeBody));
    }

    [Fact]
    public async Task Listing_and_read_return_the_same_timestamp_and_storage_class()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.PutAsync("key", [1], "x-amz-storage-class: STANDARD_IA");

        (Reply listing, Reply read) = (await bucket.GetAsync(""), await bucket.GetAsync("key"));

        Assert.Equal(Parse(read.Headers["Last-Modified"]), Parse(listing.All("LastModified")[0]));
        Assert.Equal(("STANDARD_IA", "STANDARD_IA"), (read.Headers["x-amz-storage-class"], listing.All("StorageClass")[0]));

        static DateTimeOffset Parse(string time) => DateTimeOffset.Parse(time, CultureInfo.InvariantCulture);
    }

    [Fact, Scenario]
    public async Task Upload_with_a_failed_condition_does_not_pay_for_a_blob()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", [1]);

        (await bucket.SendAsync("PUT key", TestBucket.Bytes(100_000), "If-None-Match: *")).Is("412 PreconditionFailed");

        Assert.Empty(bucket.OwnedBlobs());
    }

    [Theory]
    [InlineData("iso-8859-1")]
    [InlineData("utf-8")]
    public async Task Header_is_returned_in_its_original_encoding(string encoding)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        Uri server = (await bucket.Network.ListenAsync()).S3!;
        S3Signer signer = new(server, bucket.Key!.AccessKey, bucket.Key.SecretKey, TimeProvider.System);
        string header = Encoding.Latin1.GetString(
            Encoding.GetEncoding(encoding).GetBytes("Content-Disposition: attachment; filename=\"résumé.pdf\""));

        Assert.StartsWith("HTTP/1.1 200", await SendAsync(HttpMethod.Put, $"{header}\r\nContent-Length: 0\r\n"), StringComparison.Ordinal);

        Assert.Contains(header, await SendAsync(HttpMethod.Get, ""), StringComparison.Ordinal);

        async Task<string> SendAsync(HttpMethod method, string headers)
        {
            using TcpClient client = new(server.Host, server.Port);
            string target = signer.Presign(method, $"/{bucket.Name}/key", TimeSpan.FromMinutes(5)).PathAndQuery;
            await client.GetStream().WriteAsync(
                Encoding.Latin1.GetBytes($"{method} {target} HTTP/1.1\r\nHost: {server.Authority}\r\n{headers}Connection: close\r\n\r\n"));
            return await new StreamReader(client.GetStream(), Encoding.Latin1).ReadToEndAsync();
        }
    }

    [Fact, Scenario]
    public async Task Slow_copy_starts_its_response_early_and_can_still_return_an_error()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", [1]);
        TaskCompletionSource stall = new();
        Task blocking = bucket.Service<CatalogDatabase>().WriteAsync(_ => stall.Task, CancellationToken.None);
        S3Signer signer = new(new Uri(network.S3.Url), network.S3.AccessKey, network.S3.SecretKey, TimeProvider.System);
        using HttpClient http = new(network.S3.CreateHandler());

        HttpResponseMessage[] answers = await Task.WhenAll(Enumerable.Range(0, 2).Select(_ => http.SendAsync(
            signer.CreateRequest(
                HttpMethod.Put, "/bucket/copy", headers: new() { ["x-amz-copy-source"] = "bucket/key", ["If-None-Match"] = "*" }),
            HttpCompletionOption.ResponseHeadersRead)));
        stall.SetResult();
        await blocking;

        string[] documents = await Task.WhenAll(
            answers.Select(static answer => answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync()));
        Assert.Equal(
            ["CopyObjectResult", "Error"], documents.Select(static text => System.Xml.Linq.XElement.Parse(text).Name.LocalName).Order());
    }
}
