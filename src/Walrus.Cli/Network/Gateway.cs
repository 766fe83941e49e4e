using Walrus.Client.Http;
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
        _sockets = network is null ? HttpHandlers.Create() : null;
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
