using Walrus.Client.Collections;

namespace Walrus.Sdk;

/// <summary>Reads a file of a collection. A seek fetches one chunk, and reading on fetches up to 4 MiB at a time.</summary>
internal sealed class ChunkStream(ManifestFile file, ManifestRoot root, ChunkSource source) : SeekableReadStream(file.Size)
{
    private ReadOnlyMemory<byte>[] _loaded = [];
    private long _start, _end;

    protected override async ValueTask<int> ReadAtPositionAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (Position < _start || Position >= _end)
        {
            (_start, _loaded) = await GatewayConnection.TranslateAsync(FetchAsync(cancellationToken)).ConfigureAwait(false);
            _end = _start + _loaded.Sum(static bytes => bytes.Length);
        }

        int offset = (int)(Position - _start), index = 0;
        while (offset >= _loaded[index].Length)
            offset -= _loaded[index++].Length;
        int count = Math.Min(_loaded[index].Length - offset, buffer.Length);
        _loaded[index].Slice(offset, count).CopyTo(buffer);
        return count;
    }

    private async Task<(long Start, ReadOnlyMemory<byte>[] Chunks)> FetchAsync(CancellationToken cancellationToken)
    {
        long start = 0;
        int first = 0;
        while (start + root.PlainLengthOf(file.Chunks[first]) <= Position)
            start += root.PlainLengthOf(file.Chunks[first++]);

        int end = first + 1, bytes = file.Chunks[first].Length;
        while (Position == _end && end < file.Chunks.Length && (bytes += file.Chunks[end].Length) <= Chunk.MaxBytes)
            end++;
        Chunk[] chunks = file.Chunks[first..end];
        ReadOnlyMemory<byte>[] fetched = await source.FetchAsync(chunks, cancellationToken).ConfigureAwait(false);
        return (start, [.. chunks.Zip(fetched, root.Open)]);
    }
}
