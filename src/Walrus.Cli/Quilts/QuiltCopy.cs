using Walrus.Cli.Network;
using Walrus.Client.Buffers;
using Walrus.Client.Ledger;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Quilts;
using Walrus.Core.Slivers;

namespace Walrus.Cli.Quilts;

/// <summary>A whole quilt from a gateway, checked against its id, of which files are then read without the network.</summary>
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
    /// <exception cref="CommandFailedException">The gateway sends another blob, or one that is not a quilt.</exception>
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
        catch (InvalidQuiltException other)
        {
            await file.DisposeAsync();
            throw new CommandFailedException(other.Message, $"To read the blob as it is: walrus read {quilt}");
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }

    /// <summary>The file in some columns.</summary>
    /// <exception cref="CommandFailedException">There is none.</exception>
    public QuiltPatchData Read(QuiltColumns columns)
    {
        try
        {
            _reader.RequirePlace(columns);
            return _reader.ReadPatch(columns, Columns(columns));
        }
        catch (InvalidQuiltException missing)
        {
            throw new CommandFailedException(
                missing.Message, "`walrus list-patches-in-quilt` shows the files of a quilt with their patch ids.");
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    private Sliver Column(SliverIndex column) => _reader.ReadColumn(_blob, column);

    private Sliver[] Columns(QuiltColumns columns) => [.. columns.Slivers.Select(Column)];
}
