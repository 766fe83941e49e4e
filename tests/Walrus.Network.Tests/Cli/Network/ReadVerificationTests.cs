using Walrus.Cli.Tests.Support;
using Walrus.Core.Identifiers;
using Walrus.Testing;

namespace Walrus.Cli.Tests.Network;

/// <summary>Tests whole reads through a proxy that flips the last bit of every blob.</summary>
public sealed class ReadVerificationTests(LiveNetwork live) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_command_passes_on_nothing_of_a_changed_blob_unless_it_trusts_the_gateway()
    {
        string id = $"{(await (await live.GetAsync()).Walrus.StoreAsync("read by the command: 0"u8.ToArray())).BlobId}";
        using Meddler proxy = await CreateProxyAsync();

        (await ReadAsync("--out", _folder.Of("copy"))).AssertFails(1, $"do not match blob {id}");
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
        CliRun printed = await ReadAsync();
        Assert.Equal((1, 0), (printed.ExitCode, printed.Bytes.Length));
        (await ReadAsync("--json")).AssertFails(1, $"do not match blob {id}");
        Assert.Equal("read by the command: 1"u8.ToArray(), (await ReadAsync("--trust-gateway")).Bytes);

        Task<CliRun> ReadAsync(params string[] options) => Task.Run(() => CliRun.Of(proxy, ["read", id, .. options]));
    }

    [Theory]
    [InlineData(EncodingType.RS2)]
    [InlineData(EncodingType.Compact)]
    public async Task The_library_returns_and_saves_nothing_of_a_changed_blob_unless_it_trusts_the_gateway(EncodingType encoding)
    {
        WalrusNetwork network = await live.GetAsync();
        byte[] content = "read by the library: 0"u8.ToArray();
        BlobId id = (await network.Walrus.StoreAsync(content, new() { Encoding = encoding })).BlobId;
        using Meddler proxy = await CreateProxyAsync();
        using HttpClient http = new(proxy) { BaseAddress = network.Gateway.BaseAddress };
        using WalrusClient walrus = new(http);
        string existing = _folder.Write("existing", [7]);

        await AssertMismatchAsync(walrus.ReadAllBytesAsync(id));
        await AssertMismatchAsync(walrus.ReadAllBytesAsync($"{id}"));
        await AssertMismatchAsync(walrus.ReadToFileAsync(id, _folder.Of("new")));
        await AssertMismatchAsync(walrus.ReadToFileAsync($"{id}", existing));
        Assert.Equal([existing], Directory.GetFiles(_folder.Path));
        Assert.Equal([7], File.ReadAllBytes(existing));
        Assert.Equal(content, await network.Walrus.ReadAllBytesAsync(id));
        using WalrusClient trusting = new(http, new() { TrustGateway = true });
        Assert.Equal("read by the library: 1"u8.ToArray(), await trusting.ReadAllBytesAsync(id));

        static async Task AssertMismatchAsync(Task read) =>
            Assert.Equal(WalrusError.VerificationFailed, (await Assert.ThrowsAsync<WalrusException>(() => read)).Error);
    }

    private async Task<Meddler> CreateProxyAsync() => new(await live.CreateHandlerAsync(), static (request, body) =>
        request.RequestUri!.AbsolutePath.StartsWith("/v1/blobs/", StringComparison.Ordinal) && body is [.. var start, var last]
            ? [.. start, (byte)(last ^ 1)]
            : body);
}
