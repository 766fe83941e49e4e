using Walrus.Core.Identifiers;
using Walrus.Testing;

namespace Walrus.Network.Tests.Packages.Client;

/// <summary>A network that all tests in a class share.</summary>
public sealed class NetworkFixture : IAsyncLifetime
{
    public WalrusNetwork Network { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Network = await WalrusNetwork.StartAsync();

    public ValueTask DisposeAsync() => Network.DisposeAsync();
}

public abstract class NetworkTest(NetworkFixture fixture) : IClassFixture<NetworkFixture>
{
    private static int _seed;

    protected delegate Task<HttpResponseMessage> Interceptor(HttpRequestMessage request, Func<Task<HttpResponseMessage>> forward);

    protected WalrusNetwork Network => fixture.Network;

    protected static byte[] NewBytes(int length = 1000)
    {
        byte[] bytes = new byte[length];
        new Random(Interlocked.Increment(ref _seed)).NextBytes(bytes);
        return bytes;
    }

    protected static MemoryStream NewContent() => new(NewBytes());

    protected static async Task<byte[]> ReadAllAsync(Task<Stream> opening)
    {
        await using Stream stream = await opening;
        using MemoryStream copy = new();
        await stream.CopyToAsync(copy);
        return copy.ToArray();
    }

    protected static async Task<WalrusException> FailsAsync(WalrusError error, Task call)
    {
        WalrusException failure = await Assert.ThrowsAsync<WalrusException>(() => call);
        Assert.True(failure.Error == error, $"Expected {error}, got {failure.Error}: {failure}");
        return failure;
    }

    protected static bool Asks(HttpRequestMessage request, string path) =>
        request.RequestUri!.AbsolutePath.Contains(path, StringComparison.Ordinal);

    protected static HttpResponseMessage Answer(byte[] body) => new() { Content = new ByteArrayContent(body) };

    protected WalrusClientOptions Options(bool verifies) =>
        verifies ? Network.CreateVerifyingOptions() : new() { RetryDelay = TimeSpan.Zero };

    /// <summary>Creates a client whose gateway requests pass through an interceptor.</summary>
    protected WalrusClient Intercept(WalrusClientOptions options, Interceptor interceptor, WalrusNetwork? network = null) =>
        new(
            new HttpClient(new Handler(
                (network ?? Network).CreateGatewayHandler(), interceptor))
            { BaseAddress = new Uri("http://gateway.test") },
            options);

    /// <summary>Returns the number of times that a blob was registered, and therefore paid for.</summary>
    protected int Registrations(BlobId blob) => Network.Ledger.Read(machine => machine.FindBlob(blob)?.Objects.Count ?? 0);

    private sealed class Handler(HttpMessageHandler inner, Interceptor interceptor) : DelegatingHandler(inner)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            interceptor(request, () => base.SendAsync(request, cancellationToken)).WaitAsync(cancellationToken);
    }
}
