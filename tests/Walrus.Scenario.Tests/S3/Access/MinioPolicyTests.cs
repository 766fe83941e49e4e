using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Protocol.Requests;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Access;

/// <summary>
/// Checks that typical policies allow and deny the same requests as in MinIO. <c>Minio/record.py</c> recorded the expected results from a
/// real MinIO server.
/// </summary>
public sealed partial class MinioPolicyTests(Networks networks)
{
    private static readonly string Folder = Path.Combine(Repository.Root, "tests", "Walrus.Scenario.Tests", "S3", "Access", "Minio");

    // There is one known difference. A policy can allow reading only the objects that have certain tags. When a client copies such an
    // object, MinIO ignores the tags and therefore denies the request. Walrus allows it.
    private static readonly string[] Differences =
        ["conditions: PUT /backups/new.txt | x-amz-copy-source: /photos/tagged.txt: 200, not 403"];

    [Fact]
    public async Task Policies_that_were_written_for_MinIO_give_its_decisions()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        using HttpClient http = new() { BaseAddress = (await network.ListenAsync()).S3 };
        JsonNode recorded = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(Folder, "decisions.json")))!["decisions"]!;
        string[] policies = [.. Directory.GetFiles(Path.Combine(Folder, "policies")).Order()];
        Assert.Equal(12, policies.Length);

        List<string> differences = [];
        foreach (string file in policies)
        {
            string name = Path.GetFileNameWithoutExtension(file), version = "";
            WalrusTestKey key = new(name, "password");
            await network.S3.CreateKeyAsync(policy: await File.ReadAllTextAsync(file), credentials: key);
            foreach (string line in await File.ReadAllLinesAsync(Path.Combine(Folder, "setup.txt")))
                (_, version) = await SendAsync(http, new(network.S3.AccessKey, network.S3.SecretKey), line);
            foreach (string line in await File.ReadAllLinesAsync(Path.Combine(Folder, "requests.txt")))
            {
                (string actual, _) = await SendAsync(http, key, line.Replace("VERSION", version, StringComparison.Ordinal));
                if ($"{recorded[name]![line]}" is var expected && actual != expected)
                    differences.Add($"{name}: {line}: {actual}, not {expected}");
            }
        }

        Assert.True(differences.SequenceEqual(Differences), string.Join('\n', differences));
    }

    /// <summary>
    /// Sends a request. In the result, <c>Decision</c> contains the HTTP status, and then the names of any buckets that were listed or keys
    /// that were deleted. <c>Version</c> is the response's version id.
    /// </summary>
    private static async Task<(string Decision, string Version)> SendAsync(HttpClient http, WalrusTestKey key, string line)
    {
        string[] parts = $"{line}||".Split('|', StringSplitOptions.TrimEntries), call = parts[0].Split(' ', '?');
        Dictionary<string, string> headers = parts[1].Split(": ") is [string name, string value] ? new() { [name] = value } : [];
        using HttpRequestMessage request = new S3Signer(http.BaseAddress!, key.AccessKey, key.SecretKey, TimeProvider.System).CreateRequest(
            new HttpMethod(call[0]), call[1], S3Request.ParseQuery(call.ElementAtOrDefault(2)), headers, parts[2].ToUtf8());
        using HttpResponseMessage response = await http.SendAsync(request);
        string body = await response.Content.ReadAsStringAsync();
        IEnumerable<string> names = Names().Matches(body).Select(static match => match.Groups[1].Value);
        string version = response.Headers.TryGetValues(S3Request.VersionHeader, out IEnumerable<string>? ids) ? ids.Single() : "";
        return (string.Join(' ', names.Order(StringComparer.Ordinal).Prepend($"{(int)response.StatusCode}")), version);
    }

    [GeneratedRegex("<(?:Bucket><Name|Deleted><Key)>([^<]*)")]
    private static partial Regex Names();
}
