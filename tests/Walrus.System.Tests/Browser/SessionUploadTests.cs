using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.SecurityToken.Model;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;

namespace Walrus.System.Tests.Browser;

/// <summary>Tests that a page of another origin can upload with credentials from <c>AssumeRole</c>.</summary>
[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class SessionUploadTests(Browser browser, Network network) : IClassFixture<Network>
{
    private const string Bucket = "saves", Save = "level 3";

    private const string Put = """
        async ([url, headers, body]) => (await fetch(url, { method: 'PUT', headers: Object.fromEntries(headers), body })).status
        """;

    private const string Post = """
        async ([url, fields, file]) => {
          const body = new FormData();
          for (const [name, value] of fields) body.append(name, value);
          body.append('file', new Blob([file]));
          return (await fetch(url, { method: 'POST', body })).status;
        }
        """;

    [Fact]
    public async Task A_page_uploads_with_a_link_a_form_and_signed_headers_only_into_the_folder_of_its_session()
    {
        Dictionary<string, string> variables = new S3Probe(network.Data).Variables;
        string endpoint = variables["AWS_ENDPOINT_URL"], origin = network.Gateway.BaseAddress!.GetLeftPart(UriPartial.Authority);
        BasicAWSCredentials key = new(variables["AWS_ACCESS_KEY_ID"], variables["AWS_SECRET_ACCESS_KEY"]);
        using SocketsHttpHandler connections = new();
        Credentials session = await Sessions.AssumeAsync(
            endpoint, key, connections, Sessions.Order(Keys.Policy(Keys.Statement("Allow", "PutObject", $"arn:aws:s3:::{Bucket}/42/*"))));
        AmazonS3Config config = new() { ServiceURL = endpoint, AuthenticationRegion = "us-east-1", ForcePathStyle = true };
        using AmazonS3Client root = new(key, config), player = new(session, config);
        await root.PutBucketAsync(Bucket);
        await using Window window = await browser.OpenAsync(network.Gateway.BaseAddress);
        await window.Page.GotoAsync("health");

        Assert.Equal((200, 403), (await PutLinkAsync("42/link"), await PutLinkAsync("43/link")));
        Assert.Equal((204, 403), (await PostFormAsync("42/form"), await PostFormAsync("43/form")));
        CORSRule rule = new() { AllowedOrigins = [origin], AllowedMethods = ["PUT"], AllowedHeaders = ["*"] };
        await root.PutCORSConfigurationAsync(Bucket, new CORSConfiguration { Rules = [rule] });
        Assert.Equal((200, 403), (await PutSignedAsync("42/signed"), await PutSignedAsync("43/signed")));

        IEnumerable<string> stored = (await root.ListObjectsAsync(Bucket)).S3Objects.Select(static found => $"{found.Key} {found.Size}");
        Assert.Equal(["42/form 7", "42/link 7", "42/signed 7"], stored);

        async Task<int> PutLinkAsync(string name) => await SendAsync(Put, await player.GetPreSignedURLAsync(new()
        {
            BucketName = Bucket,
            Key = name,
            Verb = HttpVerb.PUT,
            Protocol = Protocol.HTTP,
            Expires = DateTime.UtcNow.AddMinutes(10),
        }), []);

        async Task<int> PostFormAsync(string name)
        {
            CreatePresignedPostResponse form =
                await player.CreatePresignedPostAsync(new() { BucketName = Bucket, Key = name, Expires = DateTime.UtcNow.AddMinutes(10) });
            return await SendAsync(Post, $"{endpoint}/{Bucket}", form.Fields);
        }

        async Task<int> PutSignedAsync(string name)
        {
            S3Signer signer = new(new Uri(endpoint), session.AccessKeyId, session.SecretAccessKey, TimeProvider.System);
            using HttpRequestMessage request = signer.CreateRequest(
                HttpMethod.Put, $"/{Bucket}/{name}", headers: new() { [Sessions.TokenHeader] = session.SessionToken }, body: Save.ToUtf8());
            var headers = request.Headers.NonValidated.ToDictionary(static header => header.Key, static header => $"{header.Value}");
            return await SendAsync(Put, $"{request.RequestUri}", headers);
        }

        Task<int> SendAsync(string script, string url, Dictionary<string, string> pairs) => window.Page.EvaluateAsync<int>(
            script, new object[] { url, pairs.Select(static pair => new[] { pair.Key, pair.Value }).ToArray(), Save });
    }
}
