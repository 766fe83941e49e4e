using Walrus.Cli.Output;
using Walrus.Client.Payments;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Network;

/// <summary>Reads blobs for a command. It shows progress, and reports when a missing blob expired or was deleted.</summary>
internal sealed class BlobReading(Gateway gateway, ReadPayer payer, CommandConsole console)
{
    /// <summary>Copies a blob to <paramref name="destination"/>.</summary>
    /// <exception cref="CommandFailedException">The blob has expired or was deleted.</exception>
    public async Task<ReadReceipt> ReadAsync(BlobId blob, Stream destination, CancellationToken cancellationToken)
    {
        // Hide the progress line if the blob is printed to the terminal, so that the two are not interleaved.
        Stream target = destination is CiphertextWatch watch ? watch.Destination : destination;
        using Line? line = console.OutputIsTerminal && target == console.Bytes ? null : new Line(console);
        try
        {
            return await payer.ReadAsync(blob, destination, line, cancellationToken);
        }
        catch (BlobRefusedException ex) when (ex.Code == "BLOB_NOT_FOUND")
        {
            if (await gateway.Ledger.TryFindPastEndAsync(blob, cancellationToken) is { } end)
                throw new CommandFailedException(
                    $"Blob {blob} {end.Describe()}.",
                    "Store it again. `walrus extend` keeps a blob for longer, if you run it before the blob expires.");
            throw;
        }
    }

    /// <summary>A progress line that starts once the blob's size is known.</summary>
    private sealed class Line(CommandConsole console) : IProgress<ReadProgress>, IDisposable
    {
        private ProgressLine? _line;

        public void Report(ReadProgress value) => (_line ??= ProgressLine.Start(console, "Reading", value.Size))?.Report(value.Bytes);

        public void Dispose() => _line?.Dispose();
    }
}
