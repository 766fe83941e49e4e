using System.Buffers;
using System.Security.Cryptography;
using Walrus.Client.Collections;
using Walrus.Core.Identifiers;

namespace Walrus.Sdk;

/// <summary>
/// Hashes the files to publish, without keeping their content. When the files are read again for upload, each chunk is checked against its
/// hash.
/// </summary>
internal static class FileHashing
{
    /// <summary>Validates the files and sorts them by path.</summary>
    /// <exception cref="ArgumentException">A path or a content type is invalid, or two paths conflict.</exception>
    public static CollectionFile[] Sort(IEnumerable<CollectionFile> files)
    {
        CollectionFile[] sorted = [.. files.OrderBy(static file => file.Path, CollectionPath.Order)];
        return FindFault(sorted) is { } fault ? throw new ArgumentException(fault, nameof(files)) : sorted;
    }

    public static async Task<HashedFile[]> HashAsync(
        CollectionFile[] sorted, int chunkBytes, IProgress<long>? progress, CancellationToken cancellationToken)
    {
        var hashed = new HashedFile[sorted.Length];
        long done = 0;
        await Parallel.ForAsync(0, sorted.Length, cancellationToken, (index, stop) =>
        {
            hashed[index] = Hash(sorted[index], chunkBytes, count => progress?.Report(Interlocked.Add(ref done, count)), stop);
            return ValueTask.CompletedTask;
        }).ConfigureAwait(false);
        return hashed;
    }

    private static string? FindFault(CollectionFile[] files)
    {
        HashSet<string> paths = new(StringComparer.Ordinal);
        HashSet<string>.AlternateLookup<ReadOnlySpan<char>> earlier = paths.GetAlternateLookup<ReadOnlySpan<char>>();
        foreach ((string path, _, string? type) in files)
        {
            if (CollectionPath.FindFault(path) is { } fault)
                return $"Invalid path '{path}': {fault}.";
            if (type is not null && !ManifestPage.IsContentType(type))
                return $"Invalid content type '{type}' for '{path}': expected 1 to 255 ASCII characters.";
            if (!paths.Add(path))
                return $"Two files have the path '{path}'.";
            for (int slash = path.IndexOf('/', StringComparison.Ordinal); slash > 0; slash = path.IndexOf('/', slash + 1))
            {
                if (earlier.Contains(path.AsSpan(0, slash)))
                    return $"'{path[..slash]}' is both a file and a folder.";
            }
        }

        return null;
    }

    private static HashedFile Hash(CollectionFile file, int chunkBytes, Action<int> report, CancellationToken cancellationToken)
    {
        using Stream content = file.Open();
        long size = content.Length;
        using IncrementalHash? whole = size > chunkBytes ? IncrementalHash.CreateHash(HashAlgorithmName.SHA256) : null;
        byte[] buffer = ArrayPool<byte>.Shared.Rent((int)Math.Min(size, chunkBytes));
        var pieces = new Piece[(size + chunkBytes - 1) / chunkBytes];
        for (int index = 0; index < pieces.Length; index++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            long offset = (long)index * chunkBytes;
            Span<byte> chunk = buffer.AsSpan(0, (int)Math.Min(size - offset, chunkBytes));
            if (content.ReadAtLeast(chunk, chunk.Length, throwOnEndOfStream: false) < chunk.Length)
                throw Changed(file);
            whole?.AppendData(chunk);
            pieces[index] = ToPiece(file, size, offset, chunk);
            report(chunk.Length);
        }

        string type = file.ContentType ?? CollectionLayout.GuessType(file.Path, buffer.AsSpan(0, pieces.Length == 1 ? (int)size : 0));
        ArrayPool<byte>.Shared.Return(buffer);
        Bytes32 hash = whole is not null ? new(whole.GetHashAndReset()) : pieces is [var only] ? only.Hash : Chunk.HashOf([]);
        return content.ReadByte() < 0 ? new HashedFile(file.Path, type, size, hash, pieces) : throw Changed(file);
    }

    private static Piece ToPiece(CollectionFile file, long size, long offset, ReadOnlySpan<byte> chunk)
    {
        Bytes32 hash = Chunk.HashOf(chunk);
        return new Piece(hash, chunk.Length, destination =>
        {
            using Stream content = file.Open();
            if (content.Length != size)
                throw Changed(file);
            content.Position = offset;
            if (content.ReadAtLeast(destination, destination.Length, throwOnEndOfStream: false) < destination.Length
                || Chunk.HashOf(destination) != hash)
                throw Changed(file);
        });
    }

    private static FolderException Changed(CollectionFile file) =>
        new($"'{file.Path}' changed while it was being published.", "Publish again when nothing writes to the folder.");
}
