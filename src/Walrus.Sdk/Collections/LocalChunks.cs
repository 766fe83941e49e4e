using System.Collections.Concurrent;
using Microsoft.Win32.SafeHandles;
using Walrus.Client.Collections;
using Walrus.Core.Identifiers;

namespace Walrus.Sdk;

/// <summary>
/// Finds wanted chunks in local files, wherever they are. This only saves downloads: a chunk is fetched after all if its file cannot be
/// read, or has changed since.
/// </summary>
internal sealed class LocalChunks
{
    private readonly ManifestRoot _root;
    private readonly HashSet<Bytes32> _wanted;
    private readonly HashSet<int> _lengths;
    private readonly ConcurrentDictionary<Bytes32, (string Path, long Offset)> _places = [];

    public LocalChunks(ManifestRoot root, Chunk[] wanted) =>
        (_root, _wanted, _lengths) = (root, [.. wanted.Select(static chunk => chunk.Hash)], [.. wanted.Select(root.PlainLengthOf)]);

    private bool HasAll => _places.Count == _wanted.Count;

    /// <summary>Notes the chunks of a local file that is known to equal a file of the collection, without reading it.</summary>
    public void Add(string path, ManifestFile file)
    {
        long offset = 0;
        foreach (Chunk chunk in file.Chunks)
        {
            Note(chunk.Hash, path, offset);
            offset += _root.PlainLengthOf(chunk);
        }
    }

    /// <summary>Cuts local files by each of the rules, until all wanted chunks are found.</summary>
    public Task SearchAsync(IEnumerable<FileInfo> files, Cut[] cuts, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(files.Where(MayHoldAny), cancellationToken, (file, stop) =>
        {
            foreach (Cut cut in cuts.TakeWhile(_ => !HasAll))
                Search(file, cut, stop);
            return ValueTask.CompletedTask;
        });

    /// <summary>Reads and verifies those of the chunks that a local file has.</summary>
    public Dictionary<Chunk, ReadOnlyMemory<byte>> Read(Chunk[] chunks, CancellationToken cancellationToken)
    {
        Dictionary<Chunk, ReadOnlyMemory<byte>> found = [];
        foreach (Chunk chunk in chunks)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (!_places.TryGetValue(chunk.Hash, out (string Path, long Offset) place))
                continue;
            using SafeFileHandle? file = TryOpen(place.Path);
            byte[] bytes = GC.AllocateUninitializedArray<byte>(_root.PlainLengthOf(chunk));
            if (file is not null && RandomAccess.Read(file, bytes, place.Offset) == bytes.Length && Chunk.HashOf(bytes) == chunk.Hash)
                found[chunk] = bytes;
        }

        return found;
    }

    private static SafeFileHandle? TryOpen(string path)
    {
        try
        {
            return File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>A small file is one chunk. No chunk is empty, so pipes and devices, which have no size, are never opened.</summary>
    private bool MayHoldAny(FileInfo file) => file.Length > Cut.MinBytes || _lengths.Contains((int)file.Length);

    private void Search(FileInfo file, Cut cut, CancellationToken cancellationToken)
    {
        using SafeFileHandle? handle = TryOpen(file.FullName);
        if (handle is null)
            return;
        using FileStream content = new(handle, FileAccess.Read, bufferSize: 0);
        using ChunkReader reader = new(content, file.Length, cut);
        while (reader.Read() is { IsEmpty: false } chunk)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_lengths.Contains(chunk.Length))
                Note(Chunk.HashOf(chunk), file.FullName, reader.Position - chunk.Length);
        }
    }

    private void Note(Bytes32 hash, string path, long offset)
    {
        if (_wanted.Contains(hash))
            _places.TryAdd(hash, (path, offset));
    }
}
