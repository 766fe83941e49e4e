using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Xml.Linq;
using Amazon.Runtime;
using Amazon.S3;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.S3;
using Walrus.Ledger.Objects;
using Walrus.Runtime.Operations.Health;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Protocol.Requests;
using Walrus.Testing;

namespace Walrus.Network.Support.S3;

/// <summary>A client for one bucket that uses one access key. Without a key, requests are not signed.</summary>
internal sealed record TestBucket(WalrusNetwork Network, string Name, S3Credentials? Key)
{
    /// <summary>The session token, if the key is that of a session.</summary>
    public string? Token { get; init; }

    public static async Task<TestBucket> CreateAsync(WalrusNetwork network, string name = "bucket", bool isPublic = false)
    {
        TestBucket bucket = new(network, name, new S3Credentials(network.S3.AccessKey, network.S3.SecretKey));
        (await bucket.SendAsync("PUT ", headers: $"x-amz-acl: {(isPublic ? "public-read" : "private")}")).Is("200");
        return bucket;
    }

    public static byte[] Bytes(int length, int seed = 0)
    {
        byte[] bytes = new byte[length];
        new Random(length + seed).NextBytes(bytes);
        return bytes;
    }

    /// <summary>Sends "METHOD key?query". Headers are "name: value", separated by "|".</summary>
    public Task<Reply> SendAsync(string line, byte[]? body = null, string headers = "")
    {
        string[] words = line.Split(' ', 2), target = words[1].Split('?', 2);
        headers = Token is null ? headers : $"{headers}|{Sessions.TokenHeader}: {Token}";
        HttpRequestMessage request =
            new S3Signer(new Uri(Network.S3.Url), Key?.AccessKey ?? "", Key?.SecretKey ?? "", TimeProvider.System).CreateRequest(
                new HttpMethod(words[0]), target[0].StartsWith('/') ? target[0] : $"/{Name}/{target[0]}",
                S3Request.ParseQuery(target.ElementAtOrDefault(1)),
                headers.Split('|', StringSplitOptions.RemoveEmptyEntries).Select(static header => header.Split(": ", 2)).ToDictionary(
                    static field => field[0], static field => field[1]),
                body);
        if (Key is null)
            request.Headers.Remove("Authorization");
        return SendAsync(request);
    }

    public async Task<Reply> SendAsync(HttpRequestMessage request)
    {
        using HttpClient http = new(Network.S3.CreateHandler());
        using HttpResponseMessage response = await http.SendAsync(request);
        return new Reply(
            (int)response.StatusCode, await response.Content.ReadAsByteArrayAsync(),
            response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
                .ToDictionary(static header => header.Key, static header => header.Value.ToString(), StringComparer.OrdinalIgnoreCase));
    }

    public async Task<Reply> PutAsync(string key, byte[] bytes, string headers = "") =>
        (await SendAsync($"PUT {key}", bytes, headers)).Is("200");

    public async Task<Reply> GetAsync(string target, string headers = "") => (await SendAsync($"GET {target}", headers: headers)).Is("200");

    public async Task AssertHoldsAsync(string key, byte[] expected) =>
        Assert.True((await GetAsync(key)).Body.AsSpan().SequenceEqual(expected), $"'{key}' has other bytes.");

    public async Task DeleteAsync(string key) => (await SendAsync($"DELETE {key}")).Is("204");

    public Task AllowPublicAclsAsync() => DeleteAsync("?publicAccessBlock");

    public async Task<string[]> ListAsync() => (await GetAsync("")).All("Key");

    public async Task<string> StartUploadAsync(string key, string headers = "") =>
        (await SendAsync($"POST {key}?uploads", headers: headers)).Is("200").All("UploadId")[0];

    public Task<Reply> CompleteAsync(string key, string upload, (int Number, string ETag)[] parts, string headers = "") => SendAsync(
        $"POST {key}?uploadId={upload}",
        new XElement("CompleteMultipartUpload", parts.Select(
            static part => new XElement("Part", new XElement("PartNumber", part.Number), new XElement("ETag", part.ETag))))
            .ToString().ToUtf8(),
        headers);

    public Task SetAsync(string target, string root, string content) => PutAsync(target, $"<{root}>{content}</{root}>".ToUtf8());

    /// <summary>Sets a policy with the given statements. "ARN" in a statement is replaced with this bucket's ARN.</summary>
    public async Task SetPolicyAsync(params string[] statements)
    {
        string policy = $"{{\"Statement\": [{string.Join(',', statements)}]}}".Replace(
            "ARN", $"arn:aws:s3:::{Name}", StringComparison.Ordinal);
        (await SendAsync("PUT ?policy", policy.ToUtf8())).Is("204");
    }

    /// <summary>Sends a key and query exactly as written, without adding a signature.</summary>
    public Task<Reply> SendLinkAsync(string target, HttpMethod? method = null) =>
        SendAsync(new HttpRequestMessage(method ?? HttpMethod.Get, $"{Network.S3.Url}/{Name}/{target}"));

    /// <summary>
    /// Posts a form, which is signed if there is a key. The request's headers ask for a public object, which the server must ignore.
    /// </summary>
    public async Task<Reply> PostFormAsync(
        Dictionary<string, string> fields, byte[] file, string conditions = "[\"starts-with\", \"$key\", \"\"]")
    {
        if (Token is not null)
            (fields[Sessions.TokenHeader], conditions) = (Token, $$"""{{conditions}}, {"{{Sessions.TokenHeader}}": "{{Token}}"}""");
        if (Key is not null)
        {
            SignatureV4 signer = new(Key.SecretKey, DateTimeOffset.UtcNow);
            (fields["x-amz-credential"], fields["x-amz-date"]) = ($"{Key.AccessKey}/{signer.Scope}", signer.Time);
            fields["policy"] = Convert.ToBase64String($$"""
                {"expiration": "2200-01-01T00:00:00Z", "conditions": [{{conditions}}, {"bucket": "{{Name}}"},
                    {"x-amz-credential": "{{fields["x-amz-credential"]}}"}, {"x-amz-date": "{{signer.Time}}"}]}
                """.ToUtf8());
            fields["x-amz-signature"] = signer.SignPolicy(fields["policy"]);
        }

        MultipartFormDataContent form = [];
        foreach ((string name, string value) in fields)
            form.Add(new StringContent(value), name);
        form.Add(new ByteArrayContent(file), "file", "file.bin");
        form.Headers.ContentLength = (await form.ReadAsByteArrayAsync()).Length;
        return await SendAsync(
            new HttpRequestMessage(HttpMethod.Post, $"{Network.S3.Url}/{Name}")
            {
                Content = form,
                Headers = { { "x-amz-acl", "public-read" } }
            });
    }

    public async Task<TestBucket> WithNewKeyAsync(string query)
    {
        S3KeyBody key = (await SendAsync($"POST /_walrus/keys?{query}")).Is("200").Json(S3Json.Default.S3KeyBody);
        return this with { Key = new S3Credentials(key.AccessKey, key.SecretKey!) };
    }

    public AWSCredentials ToSdkCredentials() => Token is null
        ? new BasicAWSCredentials(Key!.AccessKey, Key.SecretKey)
        : new SessionAWSCredentials(Key!.AccessKey, Key.SecretKey, Token);

    public AmazonS3Client CreateSdk(bool pathStyle = true) => new(ToSdkCredentials(), new AmazonS3Config
    {
        ServiceURL = Network.S3.Url,
        AuthenticationRegion = "us-east-1",
        ForcePathStyle = pathStyle,
        MaxErrorRetry = 0,
        HttpClientFactory = new InMemory(Network.S3.CreateHandler()),
    });

    internal T Service<T>() where T : notnull => Network.Services(0).GetRequiredService<T>();

    internal async Task<S3PlacementBody> LocateAsync(string key) => (await GetAsync($"{key}?walrus")).Json(S3Json.Default.S3PlacementBody);

    /// <summary>Returns the S3 account's blob objects on the ledger: either its snapshots or all other blobs.</summary>
    internal BlobObject[] OwnedBlobs(bool snapshots = false) =>
        [.. Service<BlobAccount>().ListObjects(after: null, int.MaxValue).OfType<BlobObject>().Where(
            blob => blob.Attributes?.Find("s3-snapshot") is not null == snapshots)];

    /// <summary>Returns the names of S3's problems in <c>/health</c>.</summary>
    internal string[] Problems() =>
        [.. Service<HealthRegistry>().Check().Select(static active => active.Problem.Name).Where(static name => name is ['s', '3', ..])
            .Order()];

    /// <summary>Returns the keys that <c>walrus s3 verify</c> reports, each followed by "lost" or "at risk".</summary>
    internal async Task<string[]> VerifyAsync(bool reads = false)
    {
        Reply reply = await GetAsync(reads ? "/_walrus/verify?read-rate=1000000000" : "/_walrus/verify");
        string[] lines = reply.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        S3VerifiedBody[] pages = [.. lines.Select(static line => JsonSerializer.Deserialize(line, S3Json.Default.S3VerifiedBody)!)];
        Assert.True(pages[^1].IsComplete);
        return [.. pages.SelectMany(static page => page.Findings).Select(
            static found => $"{found.Key} {(found.IsLost ? "lost" : "at risk")}")];
    }

    /// <summary>Advances the clock in small steps, so that maintenance runs often.</summary>
    public async Task WaitAsync(int minutes)
    {
        for (; minutes > 0; minutes -= 5)
            await Network.Clock.AdvanceAsync(TimeSpan.FromMinutes(Math.Min(minutes, 5)));
    }

    private sealed class InMemory(HttpMessageHandler handler) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(handler);
    }
}

public sealed record Reply(int Status, byte[] Body, Dictionary<string, string> Headers)
{
    public string Text => Encoding.UTF8.GetString(Body);

    /// <summary>The status code, followed by the S3 error code if the request failed.</summary>
    public string Outcome => Status >= 400 && Body.Length > 0 ? $"{Status} {All("Code")[0]}" : $"{Status}";

    public Reply Is(string outcome)
    {
        Assert.True(Outcome == outcome, $"Expected {outcome}, but got {Outcome}. {(Status >= 400 ? Text : "")}");
        return this;
    }

    public string[] All(string element) => [.. XElement.Parse(Text, LoadOptions.PreserveWhitespace).Descendants()
        .Where(found => found.Name.LocalName == element).Select(static found => found.Value)];

    public T Json<T>(JsonTypeInfo<T> type) => JsonSerializer.Deserialize(Body, type)!;
}
