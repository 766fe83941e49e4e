using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Cli.Blobs;

/// <summary>Computes a file's blob id for a particular network.</summary>
internal static class NetworkBlobId
{
    /// <exception cref="CommandFailedException">The file cannot be read, or is too large for a blob of this network.</exception>
    public static BlobId Compute(string path, LedgerInfo network, CommandConsole console, CancellationToken cancellationToken) =>
        Compute(path, [EncodingType.RS2], network, console, cancellationToken)[0];

    /// <summary>Computes every id under which the file may be stored. The id of the full blob comes first.</summary>
    /// <exception cref="CommandFailedException">The file cannot be read, or is too large for a blob of this network.</exception>
    public static BlobId[] ComputeAll(string path, LedgerInfo network, CommandConsole console, CancellationToken cancellationToken) =>
        Compute(path, [EncodingType.RS2, EncodingType.Compact, EncodingType.Balanced], network, console, cancellationToken);

    private static BlobId[] Compute(
        string path, EncodingType[] encodings, LedgerInfo network, CommandConsole console, CancellationToken cancellationToken)
    {
        RedStuffParameters parameters = Gateway.ParametersOf(network);
        using BlobFile file = BlobFile.Open(path, console);
        RequireFit(path, file.Source, parameters);
        return Array.ConvertAll(encodings, encoding =>
        {
            using ProgressLine? progress = ProgressLine.Start(console, "Computing the blob id", file.Source.Length);
            BlobEncoder encoder = new(parameters) { EncodingType = encoding };
            return encoder.ComputeMetadata(file.Source, Work.Options(progress, cancellationToken)).BlobId;
        });
    }

    /// <summary>Checks that a file fits in one blob.</summary>
    /// <exception cref="CommandFailedException">The file is too large.</exception>
    public static void RequireFit(string path, IBlobSource source, RedStuffParameters parameters)
    {
        if (source.Length > parameters.MaxBlobSize)
        {
            throw new CommandFailedException(
                $"'{path}' has {source.Length} bytes; "
                + $"a blob has at most {parameters.MaxBlobSize} in this network of {parameters.Shards} shards.",
                $"Nothing was stored. {Failure.ShardsFor(source.Length, "start a new server with --shards")}");
        }
    }
}
