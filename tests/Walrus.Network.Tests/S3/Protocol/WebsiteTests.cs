using System.Text;
using Walrus.Network.Support.S3;

namespace Walrus.Network.Tests.S3.Protocol;

public sealed class WebsiteTests(Networks networks)
{
    private const string Index = "<IndexDocument><Suffix>home.html</Suffix></IndexDocument>";

    [Fact]
    public async Task Object_redirect_applies_to_website_visitors_but_is_not_copied()
    {
        const string Redirect = "x-amz-website-redirect-location";
        TestBucket bucket = await networks.CreateBucketAsync(isPublic: true);
        await bucket.SetAsync("?website", "WebsiteConfiguration", Index);
        await bucket.PutAsync("old", [1], $"{Redirect}: /new page");
        await bucket.PutAsync("copy", [], $"x-amz-copy-source: {bucket.Name}/old");

        Assert.Equal("/new%20page", (await VisitAsync(bucket, "/old")).Is("301").Headers["Location"]);
        Assert.Equal("/new page", (await bucket.GetAsync("old")).Headers[Redirect]);
        (await VisitAsync(bucket, "/copy")).Is("200");
        (await bucket.SendAsync("PUT bad", [], $"{Redirect}: new")).Is("400 InvalidRedirectLocation");
    }

    [Fact]
    public async Task A_bucket_serves_index_and_error_pages_and_follows_its_rules()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.AllowPublicAclsAsync();
        foreach (string key in (string[])["home.html", "a b/home.html", "error.html", "old/file", "api/there", "api/v0"])
            await bucket.PutAsync(key, Encoding.UTF8.GetBytes(key), "x-amz-acl: public-read");
        await bucket.PutAsync("private", [1]);
        (await VisitAsync(bucket, "/")).Is("404 NoSuchWebsiteConfiguration");

        await bucket.SetAsync("?website", "WebsiteConfiguration", $"""
            {Index}<ErrorDocument><Key>error.html</Key></ErrorDocument><RoutingRules>
            <RoutingRule><Condition><KeyPrefixEquals>old/</KeyPrefixEquals></Condition>
            <Redirect><ReplaceKeyPrefixWith>#!/new/</ReplaceKeyPrefixWith></Redirect></RoutingRule>
            <RoutingRule><Condition><KeyPrefixEquals>api/</KeyPrefixEquals>
                <HttpErrorCodeReturnedEquals>404</HttpErrorCodeReturnedEquals></Condition>
            <Redirect><HostName>api.example</HostName><Protocol>https</Protocol>
                <HttpRedirectCode>307</HttpRedirectCode></Redirect></RoutingRule>
            <RoutingRule><Condition><KeyPrefixEquals>api/v0</KeyPrefixEquals></Condition>
            <Redirect><HostName>old.example</HostName></Redirect></RoutingRule>
            </RoutingRules>
            """);
        (string Path, string Outcome)[] expected =
        [
            ("/?acl&a=1&a=2", "200 home.html"), ("/a%20b/", "200 a b/home.html"), ("/a%20b", "302 ./a%20b/"),
            ("/missing", "404 error.html"),
            ("/private", "404 error.html"), ("/old/file", $"301 http://{bucket.Name}.s3-website.localhost/#!/new/file"),
            ("/api/there", "200 api/there"), ("/api/a%20b?q", "307 https://api.example/api/a%20b?q"),
            ("/api/v0", "301 http://old.example/api/v0"),
        ];
        foreach ((string path, string outcome) in expected)
        {
            Reply reply = await VisitAsync(bucket, path);
            Assert.Equal(outcome, $"{reply.Status} {reply.Headers.GetValueOrDefault("Location") ?? reply.Text}");
        }

        (await VisitAsync(bucket, "/home.html", HttpMethod.Delete)).Is("405 MethodNotAllowed");
        Reply saved = await bucket.GetAsync("?website");
        await bucket.PutAsync("?website", saved.Body);
        Assert.Equal(saved.Text, (await bucket.GetAsync("?website")).Text);
        Assert.Equal(["old/", "api/", "api/v0"], saved.All("KeyPrefixEquals"));
        (await bucket.SendAsync("DELETE ?website")).Is("204");
        (await bucket.SendAsync("GET ?website")).Is("404 NoSuchWebsiteConfiguration");
    }

    [Theory]
    [InlineData("", "400 InvalidArgument")]
    [InlineData("<IndexDocument><Suffix>a/b</Suffix></IndexDocument>", "400 InvalidArgument")]
    [InlineData($"{Index}<RedirectAllRequestsTo><HostName>a</HostName></RedirectAllRequestsTo>", "400 InvalidArgument")]
    [InlineData("<RedirectAllRequestsTo><HostName>a&#10;b</HostName></RedirectAllRequestsTo>", "400 InvalidRequest")]
    [InlineData($"{Index}<RoutingRules/>", "400 MalformedXML")]
    [InlineData(
        $"{Index}<RoutingRules><RoutingRule><Redirect><Protocol>ftp</Protocol></Redirect></RoutingRule></RoutingRules>",
        "400 InvalidRequest")]
    public async Task An_invalid_website_configuration_is_rejected(string content, string outcome)
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        byte[] document = Encoding.UTF8.GetBytes($"<WebsiteConfiguration>{content}</WebsiteConfiguration>");
        (await bucket.SendAsync("PUT ?website", document)).Is(outcome);
    }

    [Fact]
    public async Task Browser_receives_errors_as_HTML()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        Reply page = await bucket.SendAsync(new HttpRequestMessage(HttpMethod.Get, $"http://{bucket.Name}.s3-website.localhost/")
        {
            Headers = { { "Accept", "text/html" }, { "Sec-Fetch-Mode", "navigate" } },
        });
        Assert.Contains("Error 404 &#183; NoSuchWebsiteConfiguration", page.Text, StringComparison.Ordinal);
    }

    private static Task<Reply> VisitAsync(TestBucket bucket, string path, HttpMethod? method = null) =>
        bucket.SendAsync(new HttpRequestMessage(method ?? HttpMethod.Get, $"http://{bucket.Name}.s3-website.localhost{path}"));
}
