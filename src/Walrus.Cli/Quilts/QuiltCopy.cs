using Walrus.Cli.Network;
using Walrus.Client.Buffers;
using Walrus.Client.Ledger;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Quilts;
using Walrus.Core.Slivers;

namespace Walrus.Cli.Quilts;

/// <summary>
/// A local copy of a quilt that was downloaded from a gateway and verified against its id. Its files are read without the network.
/// </summary>
internal sealed class QuiltCopy : IDisposable
{
    private readonly FileStream _file;
    private readonly FileBlobSource _blob;
    private readonly QuiltReader _reader;

    private QuiltCopy(FileStream file, FileBlobSource blob, VerifiedBlobMetadata metadata)
    {
        _file = file;
        _blob = blob;
        _reader = new QuiltReader(metadata);
        Index = _reader.ReadIndex(
            Columns(new QuiltColumns(new SliverIndex(0), new SliverIndex(_reader.CountIndexColumns(Column(new SliverIndex(0)))))));
    }

    /// <summary>The quilt's index.</summary>
    public QuiltIndex Index { get; }

    /// <summary>Fetches a quilt.</summary>
    /// <exception cref="CommandFailedException">The gateway returned a different blob, or a blob that is not a quilt.</exception>
    public static async Task<QuiltCopy> FetchAsync(
        BlobId quilt, BlobReading reading, LedgerInfo network, CancellationToken cancellationToken)
    {
        FileStream file = TemporaryFile.Create();
        try
        {
            await reading.ReadAsync(quilt, file, cancellationToken);
            FileBlobSource blob = new(file.SafeFileHandle);
            VerifiedBlobMetadata metadata =
                new BlobEncoder(Gateway.ParametersOf(network)).ComputeMetadata(blob, Work.Options(null, cancellationToken));
            if (metadata.BlobId != quilt)
                throw new CommandFailedException(
                    $"The gateway sent blob {metadata.BlobId} instead of {quilt}.", "Choose another gateway with --url.");
            return new QuiltCopy(file, blob, metadata);
        }
        catch (InvalidQuiltException exception)
        {
            await file.DisposeAsync();
            throw new CommandFailedException(exception.Message, $"To read the blob as it is: walrus read {quilt}");
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }

    /// <summary>Reads the file that occupies the given columns.</summary>
    /// <exception cref="CommandFailedException">The columns do not contain a file.</exception>
    public QuiltPatchData Read(QuiltColumns columns)
    {
        try
        {
            _reader.RequirePlace(columns);
            return _reader.ReadPatch(columns, Columns(columns));
        }
        catch (InvalidQuiltException exception)
        {
            throw new CommandFailedException(
                exception.Message, "`walrus list-patches-in-quilt` shows the files of a quilt with their patch ids.");
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    private Sliver Column(SliverIndex column) => _reader.ReadColumn(_blob, column);

    private Sliver[] Columns(QuiltColumns columns) => [.. columns.Slivers.Select(Column)];
}
