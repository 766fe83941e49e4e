using System.Net;
using Walrus.Cli.Network;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Cli.Support;
using Walrus.Testing;

namespace Walrus.Network.Tests.Cli.Network;

/// <summary>Tests whole reads through proxies that change blobs or refuse requests.</summary>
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

    [Fact, Scenario]
    public async Task A_large_blob_is_read_and_checked_although_the_gateway_does_not_name_its_encoding()
    {
        await using LiveNetwork own = new(new() { Nodes = 1, Shards = 10 });
        WalrusNetwork network = await own.GetAsync();
        byte[] content = [.. Enumerable.Repeat<byte>(41, 1 << 20)];
        BlobId id = (await network.Walrus.StoreAsync(content, new() { Encoding = EncodingType.Compact })).BlobId;
        using Outage gateway = new(await own.CreateHandlerAsync(), "/v1/holdings");
        using HttpClient http = new(gateway) { BaseAddress = network.Gateway.BaseAddress };
        using WalrusClient walrus = new(http);

        Assert.Equal(content, await walrus.ReadAllBytesAsync(id));
        Assert.Equal(content, (await Task.Run(() => CliRun.Of(gateway, "read", $"{id}"))).Bytes);
        Assert.Equal(2, gateway.Paths.Count(static path => path == "/v1/holdings"));
    }

    [Fact]
    public async Task Nothing_is_downloaded_if_it_could_not_be_checked()
    {
        WalrusNetwork network = await live.GetAsync();
        BlobId id = (await network.Walrus.StoreAsync("never downloaded"u8.ToArray())).BlobId;
        using Outage gateway = new(await live.CreateHandlerAsync(), "/v1/ledger");
        using HttpClient http = new(gateway) { BaseAddress = network.Gateway.BaseAddress };
        using WalrusClient walrus = new(http, new() { MaxAttempts = 1 });

        await Assert.ThrowsAsync<WalrusException>(() => walrus.ReadAllBytesAsync(id));
        await Assert.ThrowsAsync<WalrusException>(() => walrus.ReadToFileAsync(id, _folder.Of("copy")));
        Assert.Equal(1, (await Task.Run(() => CliRun.Of(gateway, "read", $"{id}"))).ExitCode);
        Assert.DoesNotContain($"/v1/blobs/{id}", gateway.Paths);
    }

    [Fact]
    public async Task Only_a_large_download_needs_a_temporary_folder()
    {
        byte[] small = new byte[ReadSpool.MaxMemoryBytes];
        small[0] = 1;
        await using ReadSpool spool = new(_folder.Of("scratch"));
        await spool.WriteAsync(small);
        Assert.Equal(small.Length, spool.ToSource().Length);

        Directory.CreateDirectory(_folder.Of("scratch"));
        await spool.WriteAsync(new byte[] { 2 });
        using MemoryStream copy = new();
        await spool.PassOnAsync(copy, TestContext.Current.CancellationToken);
        Assert.Equal(small.Length + 1, spool.ToSource().Length);
        Assert.True(copy.ToArray().AsSpan().SequenceEqual([.. small, (byte)2]));
    }

    private async Task<Meddler> CreateProxyAsync() => new(await live.CreateHandlerAsync(), static (request, body) =>
        request.RequestUri!.AbsolutePath.StartsWith("/v1/blobs/", StringComparison.Ordinal) && body is [.. var start, var last]
            ? [.. start, (byte)(last ^ 1)]
            : body);

    /// <summary>Answers 503 for the paths that start with a prefix, and records every path.</summary>
    private sealed class Outage(HttpMessageHandler gateway, string prefix) : DelegatingHandler(gateway)
    {
        public List<string> Paths { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            string path = request.RequestUri!.AbsolutePath;
            Paths.Add(path);
            return path.StartsWith(prefix, StringComparison.Ordinal)
                ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.ServiceUnavailable))
                : base.SendAsync(request, cancellationToken);
        }
    }
}
