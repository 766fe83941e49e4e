using System.Security.Cryptography;
using Walrus.Client.Collections;
using Walrus.Core.Identifiers;

namespace Walrus.Sdk;

/// <summary>The paths in which a folder differs from a collection, and those that were not compared.</summary>
internal sealed record FolderDifferences(string[] Changed, string[] Missing, string[] Extra, string[] LeftOut);

/// <summary>Checks that a collection's bytes can be read now, and compares it with a folder. It writes nothing.</summary>
internal sealed class CollectionAudit(Manifest manifest, ChunkSource source, IProgress<TransferProgress>? receiver) : IStepSink, IDisposable
{
    private readonly IncrementalHash _file = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    private readonly DownloadProgress _progress =
        new(manifest.IsLocked ? manifest.Root.Blobs.Sum(static blob => blob.Size) : manifest.Root.Size, receiver);

    /// <summary>Reads and verifies every file. Without the key of a private collection, it checks every blob against its id.</summary>
    /// <exception cref="WalrusException">Some bytes cannot be read, or are wrong.</exception>
    public async Task ReadAllAsync(CancellationToken cancellationToken)
    {
        if (!manifest.IsLocked)
        {
            IAsyncEnumerable<FileStep> steps = manifest.ReadAllAsync(cancellationToken).SelectMany(static file => FileStep.Of(file));
            Task<long> reading = new ChunkPipeline(manifest.Root, source).RunAsync(steps, this, cancellationToken);
            await GatewayConnection.TranslateAsync(reading).ConfigureAwait(false);
            return;
        }

        foreach (ListedBlob blob in manifest.Root.Blobs)
        {
            await source.VerifyAsync(blob, cancellationToken).ConfigureAwait(false);
            _progress.Add(blob.Size);
        }
    }

    /// <summary>Compares the files with a folder. A file that the scan has left out counts only if the collection has it.</summary>
    public async Task<FolderDifferences> CompareAsync(FolderScan scan, CancellationToken cancellationToken)
    {
        IAsyncEnumerable<ManifestFile> listing = GatewayConnection.TranslateAsync(manifest.ReadAllAsync(cancellationToken));
        List<ManifestFile> files = await listing.ToListAsync(cancellationToken).ConfigureAwait(false);
        Dictionary<string, Bytes32> listed = files.ToDictionary(static file => file.Path, static file => file.Hash);
        Dictionary<string, CollectionFile> local = scan.Files.ToDictionary(static file => file.Path);
        CollectionFile[] common =
            [.. listed.Keys.Select(path => local.GetValueOrDefault(path) ?? scan.FindLeftOut(path)).OfType<CollectionFile>()];
        (string Path, Bytes32 Hash)[] hashed = await FileHashing.HashWholeAsync(common, cancellationToken).ConfigureAwait(false);
        return new FolderDifferences(
            Changed: [.. hashed.Where(file => listed[file.Path] != file.Hash).Select(static file => file.Path)],
            Missing: [.. listed.Keys.Except(common.Select(static file => file.Path))],
            Extra: [.. local.Keys.Except(listed.Keys).Order(CollectionPath.Order)],
            LeftOut: [.. scan.LeftOut.Except(listed.Keys).Order(CollectionPath.Order)]);
    }

    public void Accept(FileStep step, ReadOnlySpan<byte> bytes)
    {
        _progress.Add(bytes.Length);
        if (step.File.Chunks.Length <= 1)
            return;
        _file.AppendData(bytes);
        if (step.IsLast && new Bytes32(_file.GetHashAndReset()) != step.File.Hash)
            throw step.File.HasWrongHash();
    }

    public void Dispose() => _file.Dispose();
}
