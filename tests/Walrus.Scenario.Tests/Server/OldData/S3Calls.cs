using System.Net;
using System.Text;
using System.Text.Json;
using System.Xml.Linq;
using Walrus.Client.S3;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>
/// Sends S3 requests written as one line, such as <c>GET /bucket/key?tagging</c>, and extracts values from the responses.
/// </summary>
internal static class S3Calls
{
    public static Task<string> CallAsync(
        this S3Probe s3, string line, string? body = null, Dictionary<string, string>? headers = null,
        HttpStatusCode expected = HttpStatusCode.OK)
    {
        string[] words = line.Split([' ', '?'], 3);
        Dictionary<string, string> query = words.Skip(2).SelectMany(static text => text.Split('&')).Select(static pair => pair.Split('='))
            .ToDictionary(static pair => pair[0], static pair => pair.ElementAtOrDefault(1) ?? "");
        byte[]? bytes = body is null ? null : Encoding.UTF8.GetBytes(body);
        return s3.SendAsync(new HttpMethod(words[0]), words[1], bytes, expected, query, headers);
    }

    public static Task DeleteAsync(this S3Probe s3, string target, Dictionary<string, string>? headers = null) =>
        s3.CallAsync($"DELETE {target}", headers: headers, expected: HttpStatusCode.NoContent);

    /// <summary>Asserts that the request is denied, and returns the error message.</summary>
    public static async Task<string> AssertDeniedAsync(
        this S3Probe s3, string line, string? body = null, Dictionary<string, string>? headers = null)
    {
        string error = await s3.CallAsync(line, body, headers, HttpStatusCode.Forbidden);
        Assert.Equal("AccessDenied", error.ValueOf("Code"));
        return error.ValueOf("Message");
    }

    /// <summary>Returns null if anonymous access is forbidden.</summary>
    public static async Task<string?> ReadAnonymouslyAsync(this S3Probe s3, string path)
    {
        using HttpClient anonymous = new();
        using HttpResponseMessage answer = await anonymous.GetAsync(new Uri(s3.Variables["AWS_ENDPOINT_URL"] + path));
        return answer.StatusCode == HttpStatusCode.Forbidden ? null : await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    /// <summary>Creates an access key, and keeps it in a file of the archive.</summary>
    public static async Task CreateKeyAsync(this OldNetwork network, string file, string query) => await File.WriteAllTextAsync(
        Path.Combine(network.Root, file), await new S3Probe(network.Data).CallAsync($"POST /_walrus/keys?{query}"));

    /// <summary>Returns a client that uses the access key in this file.</summary>
    public static async Task<S3Probe> SignInAsync(this OldNetwork network, string file)
    {
        string json = await File.ReadAllTextAsync(Path.Combine(network.Root, file));
        S3KeyBody key = JsonSerializer.Deserialize(json, S3Json.Default.S3KeyBody)!;
        S3Probe caller = new(network.Data);
        (caller.Variables["AWS_ACCESS_KEY_ID"], caller.Variables["AWS_SECRET_ACCESS_KEY"]) = (key.AccessKey, key.SecretKey!);
        return caller;
    }

    public static string ValueOf(this string xml, string name) => Assert.Single(xml.ValuesOf(name));

    /// <summary>Returns the values of the elements with the given names, in document order.</summary>
    public static string[] ValuesOf(this string xml, params string[] names) =>
        [.. XElement.Parse(xml).Descendants().Where(found => names.Contains(found.Name.LocalName)).Select(static found => found.Value)];

    /// <summary>Returns every leaf element of a document as <c>Outer/Inner=value</c>.</summary>
    public static string[] Fields(this string xml) =>
    [
        .. from leaf in XElement.Parse(xml).Descendants()
           where !leaf.HasElements
           select $"{string.Join('/', leaf.AncestorsAndSelf().Reverse().Select(static outer => outer.Name.LocalName))}={leaf.Value}",
    ];
}
