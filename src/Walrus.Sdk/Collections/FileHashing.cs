using System.Buffers;
using System.Security.Cryptography;
using Walrus.Client.Collections;
using Walrus.Core.Identifiers;

namespace Walrus.Sdk;

/// <summary>
/// Cuts and hashes the files to publish, without keeping their content. When the files are read again for upload, each chunk is checked
/// against its hash, and only then encrypted.
/// </summary>
internal static class FileHashing
{
    private const int ReadBytes = 1 << 20;

    /// <summary>Validates the files and sorts them by path.</summary>
    /// <exception cref="ArgumentException">A path or a content type is invalid, or two paths conflict.</exception>
    public static CollectionFile[] Sort(IEnumerable<CollectionFile> files)
    {
        CollectionFile[] sorted = [.. files.OrderBy(static file => file.Path, CollectionPath.Order)];
        return FindFault(sorted) is { } fault ? throw new ArgumentException(fault, nameof(files)) : sorted;
    }

    public static async Task<HashedFile[]> HashAsync(
        CollectionFile[] sorted, int chunkBytes, CollectionKey? key, IProgress<long>? progress, CancellationToken cancellationToken)
    {
        var hashed = new HashedFile[sorted.Length];
        long done = 0;
        await Parallel.ForAsync(0, sorted.Length, cancellationToken, (index, stop) =>
        {
            hashed[index] = Hash(sorted[index], chunkBytes, key, count => progress?.Report(Interlocked.Add(ref done, count)), stop);
            return ValueTask.CompletedTask;
        }).ConfigureAwait(false);
        return hashed;
    }

    /// <summary>Returns the SHA-256 of each file, in the given order.</summary>
    public static async Task<(string Path, Bytes32 Hash)[]> HashWholeAsync(CollectionFile[] files, CancellationToken cancellationToken)
    {
        var hashed = new (string, Bytes32)[files.Length];
        await Parallel.ForAsync(0, files.Length, cancellationToken, (index, stop) =>
        {
            hashed[index] = (files[index].Path, HashWhole(files[index], stop));
            return ValueTask.CompletedTask;
        }).ConfigureAwait(false);
        return hashed;
    }

    /// <summary>Reads synchronously, because handing each read to another thread costs more than hashing a small file.</summary>
    private static Bytes32 HashWhole(CollectionFile file, CancellationToken cancellationToken)
    {
        using Stream content = file.Open();
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        byte[] buffer = ArrayPool<byte>.Shared.Rent(ReadBytes);
        try
        {
            while (content.Read(buffer) is > 0 and int count)
            {
                cancellationToken.ThrowIfCancellationRequested();
                hash.AppendData(buffer, 0, count);
            }

            return new Bytes32(hash.GetHashAndReset());
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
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

    /// <summary>Cuts a file by its content, or at fixed offsets if its chunks might not fit in a page.</summary>
    private static HashedFile Hash(CollectionFile file, int chunkBytes, CollectionKey? key, Action<int> report, CancellationToken stop)
    {
        using Stream content = file.Open();
        long size = content.Length, maxChunks = chunkBytes / ManifestPage.ChunkWeight;
        int maxBytes = chunkBytes - CollectionKey.TagBytes;
        HashedFile? hashed = size <= maxChunks * Cut.AverageBytes ? HashWith(Cut.ByContent(maxBytes, key)) : null;
        if (hashed?.Pieces.Length <= maxChunks)
            return hashed;
        content.Position = 0;
        return HashWith(Cut.Fixed(key is null ? chunkBytes : maxBytes));

        HashedFile HashWith(Cut cut)
        {
            using ChunkReader reader = new(content, size, cut);
            ReadOnlySpan<byte> chunk = reader.Read();
            using IncrementalHash? whole = chunk.Length == size ? null : IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            List<Piece> pieces = [];
            for (; !chunk.IsEmpty; chunk = reader.Read())
            {
                stop.ThrowIfCancellationRequested();
                whole?.AppendData(chunk);
                pieces.Add(ToPiece(file, size, reader.Position - chunk.Length, chunk, key));
                report(chunk.Length);
            }

            if (reader.Position < size || content.ReadByte() >= 0)
                throw Changed(file);
            string type = file.ContentType ?? CollectionLayout.GuessType(file.Path, size <= chunkBytes ? reader.SmallContent : []);
            Bytes32 hash = whole is not null ? new(whole.GetHashAndReset()) : pieces is [var only] ? only.Hash : Chunk.HashOf([]);
            return new HashedFile(file.Path, type, size, hash, [.. pieces]);
        }
    }

    private static Piece ToPiece(CollectionFile file, long size, long offset, ReadOnlySpan<byte> chunk, CollectionKey? key)
    {
        Bytes32 hash = Chunk.HashOf(chunk);
        int length = chunk.Length;
        return new Piece(hash, length + (key is null ? 0 : CollectionKey.TagBytes), destination =>
        {
            using Stream content = file.Open();
            if (content.Length != size)
                throw Changed(file);
            content.Position = offset;
            Span<byte> plain = destination[..length];
            if (content.ReadAtLeast(plain, length, throwOnEndOfStream: false) < length || Chunk.HashOf(plain) != hash)
                throw Changed(file);
            key?.Encrypt(hash, destination);
        });
    }

    private static FolderException Changed(CollectionFile file) =>
        new($"'{file.Path}' changed while it was being published.", "Publish again when nothing writes to the folder.");
}
