using System.Net.Sockets;
using Walrus.Client.Ledger;
using Walrus.Core.Parameters;

namespace Walrus.Cli.Network;

/// <summary>A connection to a gateway for the length of one command.</summary>
internal sealed class Gateway : IDisposable
{
    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(60);

    private readonly HttpMessageHandler? _sockets;

    /// <summary>Connects by <paramref name="network"/>, which is not disposed; by sockets if it is null.</summary>
    public Gateway(Uri url, HttpMessageHandler? network)
    {
        _sockets = network is null ? GatewaySockets.CreateHandler() : null;
        HttpMessageHandler handler = network ?? _sockets!;
        Http = new HttpClient(handler, disposeHandler: false) { BaseAddress = url, Timeout = RequestLimit };
        Uploads = new HttpClient(handler, disposeHandler: false) { BaseAddress = url, Timeout = Timeout.InfiniteTimeSpan };
        Ledger = new LedgerClient(Http);
    }

    public HttpClient Http { get; }

    /// <summary>The same connections, for requests that may take as long as they need.</summary>
    public HttpClient Uploads { get; }

    public LedgerClient Ledger { get; }

    /// <summary>Runs a command's work to its end, with errors of the network in the words of its user.</summary>
    /// <exception cref="CommandFailedException">The network refused or could not be reached.</exception>
    public static int Run(Func<CancellationToken, Task> work)
    {
        using Interruption interruption = new();
        try
        {
            work(interruption.Token).GetAwaiter().GetResult();
            return ExitCodes.Done;
        }
        catch (Exception failure) when (NetworkFailure.Explain(failure) is { } explained)
        {
            throw explained;
        }
    }

    /// <summary>The parameters of the network that a gateway describes.</summary>
    /// <exception cref="CommandFailedException">No network has that many shards.</exception>
    public static RedStuffParameters ParametersOf(LedgerInfo info) =>
        info.Shards is >= RedStuffParameters.MinShards and <= RedStuffParameters.MaxShards
            ? new RedStuffParameters(info.Shards)
            : throw new CommandFailedException(
                $"The gateway reports a network of {info.Shards} shards, which is not possible.",
                "Choose another gateway with --url or WALRUS_URL.");

    /// <inheritdoc/>
    public void Dispose()
    {
        Http.Dispose();
        Uploads.Dispose();
        _sockets?.Dispose();
    }
}

/// <summary>
/// Connections to a gateway. An upload has no time limit, as large blobs take long; so the system finds out whether the other side is still
/// there, and ends the connection if not.
/// </summary>
internal static class GatewaySockets
{
    private const int SecondsOfSilence = 30;
    private const int SecondsBetweenProbes = 10;
    private const int Probes = 3;

    public static HttpMessageHandler CreateHandler(bool followsRedirects = true)
    {
        GatewayProxy proxy = GatewayProxy.OfProcess();
        return new ProxyBlame(
            new SocketsHttpHandler { ConnectCallback = ConnectAsync, Proxy = proxy, AllowAutoRedirect = followsRedirects }, proxy);
    }

    private static void KeepAlive(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, SecondsOfSilence);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, SecondsBetweenProbes);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
        }
        catch (SocketException failure) when (failure.SocketErrorCode == SocketError.ProtocolOption)
        {
            // Wine and old versions of Windows lack these options, so their default times apply.
        }
    }

    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            KeepAlive(socket);
            await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
