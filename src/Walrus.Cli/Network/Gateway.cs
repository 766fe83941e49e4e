using Walrus.Cli.Options;
using Walrus.Client.Files;
using Walrus.Client.Http;
using Walrus.Client.Ledger;
using Walrus.Core.Parameters;
using Walrus.Ledger.Transactions;

namespace Walrus.Cli.Network;

/// <summary>A connection to a gateway for the duration of one command.</summary>
internal sealed class Gateway : IDisposable
{
    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(60);

    private readonly HttpMessageHandler? _sockets;

    /// <summary>Creates a connection that uses <paramref name="network"/> without disposing it, or uses sockets if it is null.</summary>
    public Gateway(Uri url, HttpMessageHandler? network)
    {
        // In the image, the default URL means the container's own gateway, which may have another port, or a certificate.
        bool meansOwn = network is null && ImageContainer.IsRunning && url == new Uri(NetworkOptions.DefaultUrl);
        ServedAddresses? own = meansOwn ? ServedFolder.Find(data: null)?.FindAddresses() : null;
        url = own?.Gateway ?? url;
        _sockets = network is null ? HttpHandlers.Create(own is null ? null : own.Configure) : null;
        HttpMessageHandler handler = network ?? _sockets!;
        Http = new HttpClient(handler, disposeHandler: false) { BaseAddress = url, Timeout = RequestLimit };
        Uploads = new HttpClient(handler, disposeHandler: false) { BaseAddress = url, Timeout = Timeout.InfiniteTimeSpan };
        Ledger = new LedgerClient(Http);
    }

    public HttpClient Http { get; }

    /// <summary>A client that shares the same connections but has no timeout.</summary>
    public HttpClient Uploads { get; }

    public LedgerClient Ledger { get; }

    /// <summary>Runs a command's work to completion, and converts network errors to messages for the user.</summary>
    /// <exception cref="CommandFailedException">The network rejected a request or could not be reached.</exception>
    public static int Run(Func<CancellationToken, Task> work)
    {
        using Interruption interruption = new();
        TransactionDigest? applied = null;
        TransactionDelivery.Observer.Value = digest => applied = digest;
        try
        {
            work(interruption.Token).GetAwaiter().GetResult();
            return ExitCodes.Done;
        }
        catch (Exception ex)
            when ((applied is { } last ? NetworkFailure.ExplainAfter(last, ex) : NetworkFailure.Explain(ex)) is { } explained)
        {
            throw explained;
        }
    }

    /// <summary>Returns the encoding parameters of the network that a gateway describes.</summary>
    /// <exception cref="CommandFailedException">The number of shards is out of range.</exception>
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
