using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.Playwright;

namespace Walrus.System.Tests.Browser.Publishing;

/// <summary>Exchanges encrypted blobs between the TypeScript client in Chromium, the .NET client and the command.</summary>
[Needs(Tool.Chromium, Tool.TypeScript)]
[Collection(nameof(BrowserCollection))]
public sealed class BrowserEncryptionTests(Browser browser, Network network) : IDisposable
{
    private const int Offset = 65_000, Length = 70_000, EndOfSecondChunk = 36 + 2 * (65_536 + 16);

    private const string Application = """
        async ([gateway, key]) => {
          const { EncryptionKey, WalrusClient } = await import('./client.js');
          const decode = text => Uint8Array.from(atob(text), letter => letter.charCodeAt(0));
          const encode = buffer => btoa(Array.from(new Uint8Array(buffer), byte => String.fromCharCode(byte)).join(''));
          const walrus = new WalrusClient(gateway, { encryption: new EncryptionKey(decode(key)), wasmUrl: 'encoder.wasm' });
          window.store = async content => (await walrus.store(new Blob([decode(content)]))).blobId;
          window.read = async ({ id, ...options }) => encode(await new Response(await walrus.openRead(id, options)).arrayBuffer());
          window.errorOf = id => walrus.read(id, { trustGateway: true }).then(() => 'none', error => error.code);
        }
        """;

    private readonly TemporaryFolder _folder = new();
    private readonly EncryptionKey _key = EncryptionKey.Generate();
    private readonly byte[] _content = RandomNumberGenerator.GetBytes(200_000);

    private Uri Gateway => network.Gateway.BaseAddress!;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Each_client_decrypts_what_the_others_stored()
    {
        await using Window window = await OpenApplicationAsync();
        using WalrusClient walrus = new(Gateway, new() { Encryption = _key });
        string[] ids =
        [
            await window.Page.EvaluateAsync<string>("content => store(content)", Convert.ToBase64String(_content)),
            $"{(await walrus.StoreAsync(_content)).BlobId}",
            await StoreWithCommandAsync(),
        ];

        byte[] range = _content[Offset..(Offset + Length)];
        foreach (string id in ids)
        {
            Assert.Equal(_content, await ReadInBrowserAsync(window.Page, new { id }));
            Assert.Equal(range, await ReadInBrowserAsync(window.Page, new { id, offset = Offset, length = Length, trustGateway = true }));
            Assert.Empty(await ReadInBrowserAsync(window.Page, new { id, offset = 1_000_000, trustGateway = true }));
            Assert.Equal(_content, await ReadWithCommandAsync(id));
            Assert.Equal(range, await ReadWithCommandAsync(id, "--offset", $"{Offset}", "--length", $"{Length}"));
            Assert.Equal(_content, await walrus.ReadAllBytesAsync(id));
            Assert.Equal(range, await ReadRangeAsync(walrus, id));
        }
    }

    [Fact]
    public async Task The_browser_rejects_a_wrong_key_a_changed_byte_and_a_truncated_blob()
    {
        await using Window window = await OpenApplicationAsync();
        using WalrusClient plain = new(Gateway), stranger = new(Gateway, new() { Encryption = EncryptionKey.Generate() });
        byte[] stored = await plain.ReadAllBytesAsync(await StoreWithCommandAsync());
        byte[] truncated = stored[..EndOfSecondChunk];
        stored[^100] ^= 1;
        WalrusBlob[] blobs = [await stranger.StoreAsync(_content), await plain.StoreAsync(stored), await plain.StoreAsync(truncated)];

        foreach (WalrusBlob blob in blobs)
            Assert.Equal("DecryptionFailed", await window.Page.EvaluateAsync<string>("id => errorOf(id)", $"{blob.BlobId}"));
    }

    private static async Task<byte[]> ReadInBrowserAsync(IPage page, object options) =>
        Convert.FromBase64String(await page.EvaluateAsync<string>("options => read(options)", options));

    private static async Task<byte[]> ReadRangeAsync(WalrusClient walrus, string id)
    {
        await using Stream content = await walrus.OpenReadAsync(id);
        byte[] range = new byte[Length];
        content.Position = Offset;
        await content.ReadExactlyAsync(range);
        return range;
    }

    private async Task<Window> OpenApplicationAsync()
    {
        Window window = await ClientPage.OpenAsync(browser, Gateway, _folder);
        await window.Page.EvaluateAsync(Application, new[] { $"{Gateway}", Convert.ToBase64String(_key.Export()) });
        return window;
    }

    private async Task<string> StoreWithCommandAsync()
    {
        string file = Path.Combine(_folder.Path, "content");
        await File.WriteAllBytesAsync(file, _content);
        return $"{(await RunAsync(["store", file]))[0]!["blobStoreResult"]!["newlyCreated"]!["blobObject"]!["blobId"]}";
    }

    private async Task<byte[]> ReadWithCommandAsync(params string[] arguments) =>
        Convert.FromBase64String($"{(await RunAsync(["read", .. arguments]))["blob"]}");

    private async Task<JsonNode> RunAsync(string[] arguments)
    {
        string key = Path.Combine(_folder.Path, "key");
        await File.WriteAllBytesAsync(key, _key.Export());
        CommandRun run = await CommandRun.OfAsync([.. arguments, "--url", $"{Gateway}", "--encryption-key-file", key, "--json"]);
        Assert.True(run.ExitCode == 0, run.Error);
        return JsonNode.Parse(run.Out)!;
    }
}
