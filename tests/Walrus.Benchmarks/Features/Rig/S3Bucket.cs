using System.Security.Cryptography;
using System.Xml.Linq;
using Walrus.Benchmarks.S3;
using Walrus.Client.S3;

namespace Walrus.Benchmarks.Features.Rig;

/// <summary>Makes the S3 calls of the rows in one bucket. A key and a session use the same connections.</summary>
internal sealed record S3Bucket(HttpClient Http, Uri Endpoint, string Name, string KeyId, string Secret, string? Token = null)
{
    public static async Task<S3Bucket> CreateAsync(Deployment server, string name, string undo = "off")
    {
        (await server.S3.SendAsync(HttpMethod.Put, $"/{name}", headers: new() { ["x-walrus-undo"] = undo })).Dispose();
        return Open(server, name);
    }

    public static S3Bucket Open(Deployment server, string name)
    {
        Dictionary<string, string> root = S3UnderTest.ReadVariables(server.Data);
        return new(server.Http, new Uri(root["AWS_ENDPOINT_URL"]), name, root["AWS_ACCESS_KEY_ID"], root["AWS_SECRET_ACCESS_KEY"]);
    }

    /// <summary>Returns a whole second that is after all earlier changes, and before all later ones.</summary>
    public static async Task<string> PassMomentAsync()
    {
        DateTime moment = DateTime.UtcNow.AddSeconds(1);
        await Check.EventuallyAsync(() => Task.FromResult(DateTime.UtcNow > moment.AddSeconds(1)));
        return $"{moment:s}Z";
    }

    public async Task PutAsync(string key, ReadOnlyMemory<byte> content) => (await SendAsync(HttpMethod.Put, key, "", content)).Dispose();

    public async Task CopyAsync(string from, string to)
    {
        using HttpResponseMessage answer = await SendAsync(HttpMethod.Put, to, "", default, ("x-amz-copy-source", $"/{Name}/{from}"));
        Check.That((await ParseAsync(answer)).All("ETag").Any());
    }

    public async Task ReadAsync(string key, byte[] content, Range? part = null)
    {
        (string, string)[] range = part is { } bytes ? [("range", $"bytes={bytes.Start.Value}-{bytes.End.Value - 1}")] : [];
        using HttpResponseMessage answer = await SendAsync(HttpMethod.Get, key, "", default, range);
        await Check.SameAsync(content.AsMemory(part ?? ..), await answer.Content.ReadAsStreamAsync());
    }

    public async Task UploadInPartsAsync(string key, byte[] content, int partBytes)
    {
        string upload = $"uploadId={(await CallAsync(HttpMethod.Post, key, "uploads=")).Find("UploadId")}";
        XElement parts = new("CompleteMultipartUpload");
        for (int offset = 0, number = 1; offset < content.Length; offset += partBytes, number++)
        {
            ReadOnlyMemory<byte> part = content.AsMemory(offset, Math.Min(partBytes, content.Length - offset));
            using HttpResponseMessage answer = await SendAsync(HttpMethod.Put, key, $"{upload}&partNumber={number}", part);
            parts.Add(new XElement("Part", new XElement("PartNumber", number), new XElement("ETag", answer.Headers.ETag!.Tag)));
        }

        Check.That((await CallAsync(HttpMethod.Post, key, upload, parts.ToString())).All("ETag").Any());
    }

    public async Task DeleteAsync(IEnumerable<string> keys)
    {
        foreach (string[] batch in keys.Chunk(1000))
        {
            XElement list = new("Delete", batch.Select(static key => new XElement("Object", new XElement("Key", key))));
            Check.That((await CallAsync(HttpMethod.Post, "", "delete=", list.ToString())).All("Deleted").Count() == batch.Length);
        }
    }

    public Task<int> CountAsync() =>
        CountAsync("list-type=2", "Contents", static page => $"continuation-token={page.Find("NextContinuationToken")}");

    public Task<int> CountVersionsAsync() => CountAsync("versions=", "Version", static page =>
        $"key-marker={page.Find("NextKeyMarker")}&version-id-marker={page.Find("NextVersionIdMarker")}");

    /// <summary>Starts a session that reaches only the keys with this prefix.</summary>
    public async Task<S3Bucket> AssumeRoleAsync(string prefix)
    {
        string policy =
            $$"""{"Statement": [{"Effect": "Allow", "Action": "s3:*Object", "Resource": "arn:aws:s3:::{{Name}}/{{prefix}}*"}]}""";
        string form = $"Action=AssumeRole&Version=2011-06-15&RoleSessionName=player&Policy={Uri.EscapeDataString(policy)}";
        SignatureV4 signer = new(Secret, DateTimeOffset.UtcNow, service: SignatureV4.StsService);
        KeyValuePair<string, string>[] signed = [new("host", Endpoint.Authority), new("x-amz-date", signer.Time)];
        string signature = signer.SignRequest("POST", "/", [], signed, SignatureV4.Hash(System.Text.Encoding.UTF8.GetBytes(form)));
        using HttpRequestMessage request = new(HttpMethod.Post, Endpoint)
        {
            Headers = { { "x-amz-date", signer.Time } },
            Content = new StringContent(form, null, "application/x-www-form-urlencoded"),
        };
        request.Headers.TryAddWithoutValidation(
            "Authorization",
            $"{SignatureV4.Algorithm} Credential={KeyId}/{signer.Scope}, SignedHeaders=host;x-amz-date, Signature={signature}");
        using HttpResponseMessage answer = await Http.SendAsync(request);
        S3Document session = await ParseAsync(answer.EnsureSuccessStatusCode());
        return this with
        {
            KeyId = session.Find("AccessKeyId"),
            Secret = session.Find("SecretAccessKey"),
            Token = session.Find("SessionToken"),
        };
    }

    /// <param name="query">Pairs such as <c>a=1&amp;b=</c>, which are not escaped.</param>
    public async Task<S3Document> CallAsync(HttpMethod method, string key, string query, string body = "")
    {
        byte[] bytes = System.Text.Encoding.UTF8.GetBytes(body);
        (string, string)[] checksum =
            query == "delete=" ? [("x-amz-checksum-sha256", Convert.ToBase64String(SHA256.HashData(bytes)))] : [];
        using HttpResponseMessage answer = await SendAsync(method, key, query, bytes, checksum);
        return await ParseAsync(answer);
    }

    private static async Task<S3Document> ParseAsync(HttpResponseMessage answer) =>
        new(await answer.Content.ReadAsStringAsync() is { Length: > 0 } text ? XDocument.Parse(text.TrimStart()) : new XDocument());

    private async Task<int> CountAsync(string query, string entry, Func<S3Document, string> next)
    {
        S3Document page = await CallAsync(HttpMethod.Get, "", query);
        int count = page.All(entry).Count();
        for (; page.Find("IsTruncated") == "true"; count += page.All(entry).Count())
            page = await CallAsync(HttpMethod.Get, "", $"{query}&{next(page)}");
        return count;
    }

    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string key, string query, ReadOnlyMemory<byte> body, params (string, string)[] more)
    {
        Dictionary<string, string> headers = more.Append(("x-amz-content-sha256", SignatureV4.UnsignedPayload)).ToDictionary();
        if (Token is not null)
            headers["x-amz-security-token"] = Token;
        Dictionary<string, string> pairs = query.Split('&', StringSplitOptions.RemoveEmptyEntries)
            .Select(static pair => pair.Split('=', 2))
            .ToDictionary(static pair => pair[0], static pair => pair[1]);
        using HttpRequestMessage request =
            new S3Signer(Endpoint, KeyId, Secret, TimeProvider.System).CreateRequest(method, $"/{Name}/{key}", pairs, headers);
        request.Content = body.IsEmpty ? null : new ReadOnlyMemoryContent(body);
        HttpResponseMessage answer = await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        return answer.IsSuccessStatusCode
            ? answer
            : throw new InvalidOperationException($"{method} {key}?{query}: {await answer.Content.ReadAsStringAsync()}");
    }
}

/// <summary>A response of S3, whose elements are found without their namespace.</summary>
internal sealed class S3Document(XDocument document)
{
    public IEnumerable<XElement> All(string name) => document.Descendants().Where(element => element.Name.LocalName == name);

    public string Find(string name) => All(name).First().Value;
}
