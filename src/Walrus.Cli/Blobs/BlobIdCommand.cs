using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;

namespace Walrus.Cli.Blobs;

/// <summary><c>walrus blob-id FILE</c>: computes a file's blob id.</summary>
internal static class BlobIdCommand
{
    public static Command Create(CommandConsole console)
    {
        Argument<string> file = SharedOptions.File("The file.");
        Option<string> shards = SharedOptions.OptionalShards();
        Option<string> url = NetworkOptions.OptionalUrl("URL of a gateway, to compute the id for its network");
        Option<string> encoding = EncodingOption.Create();
        Command command = new("blob-id", "Computes the blob id of a file, which depends on the network's number of shards.")
        {
            file, shards, url, encoding,
        };
        command.SetAction(parsed =>
        {
            bool isGiven = parsed.GetValue(shards) is not null;
            RedStuffParameters? network = isGiven ? null
                : parsed.FindGateway(url) is { } gateway ? NetworkShards.Fetch(gateway, console) : LocalGateway.FindShards(console);
            RedStuffParameters parameters = network ?? parsed.Parameters(shards);
            BlobEncoder encoder = new(parameters) { EncodingType = EncodingOption.Read(parsed, encoding) };
            console.Write(Compute(parsed.GetValue(file)!, encoder, console), parsed.WantsJson());
            if (!isGiven && network is null)
                console.Error.WriteLine($"Note: computed for {parameters.Shards} shards, as in the public networks. "
                    + "For another network, use --n-shards or --url.");
            return ExitCodes.Done;
        });
        return command;
    }

    private static BlobIdReport Compute(string path, BlobEncoder encoder, CommandConsole console)
    {
        using BlobFile file = BlobFile.Open(path, console);
        using ProgressLine? progress = ProgressLine.Start(console, "Computing the blob id", file.Source.Length);
        VerifiedBlobMetadata metadata = encoder.ComputeMetadata(file.Source, Work.Options(progress));
        return new BlobIdReport(metadata.BlobId, path, metadata.UnencodedLength, metadata.Metadata.EncodingType);
    }
}

/// <summary>The blob id of a file.</summary>
/// <param name="File">The path as the user entered it.</param>
/// <param name="UnencodedLength">The size of the file in bytes.</param>
/// <param name="EncodingType">How the blob is encoded.</param>
internal sealed record BlobIdReport(BlobId BlobId, string File, long UnencodedLength, EncodingType EncodingType) : IReport
{
    /// <inheritdoc/>
    public void WriteText(TextWriter output) => output.WriteLine(BlobId);

    /// <inheritdoc/>
    public void WriteJson(Utf8JsonWriter json) => new FieldReport()
        .Add("blobId", BlobId.ToString())
        .Add("file", File)
        .Add("unencodedLength", UnencodedLength)
        .Add("encodingType", EncodingType.ToString())
        .WriteJson(json);
}

/// <summary>Queries the default gateway for its shard count, so that a computed blob id matches the id from <c>walrus store</c>.</summary>
internal static class LocalGateway
{
    /// <summary>Returns the parameters of the default gateway's network, or null if no gateway is running there.</summary>
    public static RedStuffParameters? FindShards(CommandConsole console)
    {
        Uri url = new(NetworkOptions.DefaultUrl);
        if (console.Network is null && !Listens(url))
            return null;
        try
        {
            return NetworkShards.Fetch(url, console);
        }
        catch (CommandFailedException)
        {
            // The program on this port is not a gateway. The command will tell the user which network it assumed instead.
            return null;
        }
    }

    /// <summary>
    /// Returns whether a server is listening at the URL. It uses a plain socket, which is much faster than starting an HTTP client.
    /// </summary>
    private static bool Listens(Uri url)
    {
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Connect(IPAddress.Parse(url.Host), url.Port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}

/// <summary>
/// Queries a gateway for its network's shard count. This is a separate class so that the HTTP stack is loaded only when needed.
/// </summary>
internal static class NetworkShards
{
    /// <exception cref="CommandFailedException">The gateway does not respond.</exception>
    public static RedStuffParameters Fetch(Uri url, CommandConsole console)
    {
        RedStuffParameters? parameters = null;
        Gateway.Run(async cancellationToken =>
        {
            using Gateway gateway = new(url, console.Network);
            try
            {
                parameters = Gateway.ParametersOf(await gateway.Ledger.GetInfoAsync(cancellationToken));
            }
            catch (LedgerApiException exception)
            {
                throw new CommandFailedException(exception.Message, "To compute the id without a gateway, use --n-shards.");
            }
        });
        return parameters!;
    }
}
