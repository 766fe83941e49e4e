using System.Security.Cryptography;
using Microsoft.Playwright;
using Walrus.Core.Identifiers;

namespace Walrus.System.Tests.Browser.Publishing;

/// <summary>Tampers with the gateway's responses, to test that the TypeScript client in Chromium verifies compact blobs.</summary>
/// <remarks>These tests have their own network, because a compact blob changes what the dashboard tells the other tests.</remarks>
[Needs(Tool.Chromium, Tool.TypeScript)]
[Collection(nameof(BrowserCollection))]
public sealed class BrowserCompactTests(Browser browser, Network network) : IClassFixture<Network>, IDisposable
{
    private const string Failed = "VerificationFailed";
    private const int Offset = 100_000, Length = 1000;

    // Each function that reads content returns the content's SHA-256, or the error code if the read fails.
    private const string Application = """
        async gateway => {
          const { WalrusClient } = await import('./client.js');
          const walrus = new WalrusClient(gateway, { wasmUrl: 'encoder.wasm' });
          const hex = hash => Array.from(new Uint8Array(hash), byte => byte.toString(16).padStart(2, '0')).join('');
          const report = reading => reading.then(bytes => crypto.subtle.digest('SHA-256', bytes)).then(hex, error => error.code);
          window.read = ({ id, ...range }) => report(walrus.read(id, range));
          window.readFile = id => report(walrus.collections.open(id).then(collection => collection.read('a.bin')));
          window.publish = async content => {
            const bytes = Uint8Array.from(atob(content), letter => letter.charCodeAt(0));
            return (await walrus.collections.publish({ 'a.bin': bytes }, { encoding: 'compact' })).collectionId;
          };
        }
        """;

    private readonly TemporaryFolder _folder = new();
    private readonly byte[] _content = RandomNumberGenerator.GetBytes(300_000);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_browser_catches_a_gateway_that_changes_one_byte_of_a_compact_file_or_of_its_metadata()
    {
        Uri gateway = network.Gateway.BaseAddress!;
        using WalrusClient walrus = new(gateway);
        BlobId collection = (await walrus.Collections.PublishAsync(
            [CollectionFile.FromBytes("a.bin", _content)], new() { Encoding = EncodingType.Compact })).Id;
        string id = $"{(await walrus.Collections.OpenAsync(collection)).Blobs.First()}";
        await using Window window = await ClientPage.OpenAsync(browser, gateway, _folder);
        IPage page = window.Page;
        await page.EvaluateAsync(Application, $"{gateway}");
        string whole = HashOf(_content), part = HashOf(_content.AsSpan(Offset, Length));

        Assert.Equal($"{collection}", await page.EvaluateAsync<string>("content => publish(content)", Convert.ToBase64String(_content)));
        await AssertReadsAsync(whole, part, whole);

        await page.RouteAsync($"**/v1/blobs/{id}", ChangeLastByteAsync);
        await AssertReadsAsync(Failed, Failed, Failed);

        // A file in a collection can still be read when the blob's metadata is corrupt, because the file is verified by its own SHA-256.
        await page.UnrouteAsync($"**/v1/blobs/{id}");
        await page.RouteAsync($"**/v1/blobs/{id}/metadata", ChangeLastByteAsync);
        await AssertReadsAsync(Failed, Failed, whole);

        async Task AssertReadsAsync(string blob, string range, string file)
        {
            Assert.Equal(blob, await page.EvaluateAsync<string>("options => read(options)", new { id }));
            Assert.Equal(range, await page.EvaluateAsync<string>("options => read(options)", new { id, offset = Offset, length = Length }));
            Assert.Equal(file, await page.EvaluateAsync<string>("id => readFile(id)", $"{collection}"));
        }
    }

    private static string HashOf(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    private static async Task ChangeLastByteAsync(IRoute route)
    {
        IAPIResponse response = await route.FetchAsync();
        byte[] body = await response.BodyAsync();
        body[^1] ^= 1;
        await route.FulfillAsync(new() { Response = response, BodyBytes = body });
    }
}
