using System.Runtime.CompilerServices;
using Walrus.Client.Collections;

namespace Walrus.Sdk;

/// <summary>One chunk of a file. An empty file has one step, without a chunk.</summary>
internal readonly record struct FileStep(ManifestFile File, int Index)
{
    public Chunk? Chunk => Index < File.Chunks.Length ? File.Chunks[Index] : null;

    public bool IsLast => Index >= File.Chunks.Length - 1;

    /// <summary>Returns the steps of a file, starting at a given chunk.</summary>
    public static IEnumerable<FileStep> Of(ManifestFile file, int first = 0) =>
        Enumerable.Range(first, Math.Max(file.Chunks.Length - first, 1)).Select(index => new FileStep(file, index));
}

/// <summary>Receives the plain bytes of steps, one at a time and in order.</summary>
internal interface IStepSink
{
    void Accept(FileStep step, ReadOnlySpan<byte> bytes);
}

/// <summary>
/// Reads many chunks of a collection in batches, from local files where it can. It fetches the next batch while it verifies and delivers
/// the previous batch.
/// </summary>
internal sealed class ChunkPipeline(ManifestRoot root, ChunkSource source, LocalChunks? local = null)
{
    // A batch ends at a blob boundary if possible. While nodes are down, the gateway decodes the whole blob for each request.
    private const int MinBatchBytes = 8 << 20, MaxBatchBytes = 24 << 20, MaxBatchSteps = 50_000;

    /// <summary>
    /// Whether the sink checks the hash of each file that has several chunks. If such a file is public and no larger than a chunk may be,
    /// its chunks are then not hashed as well.
    /// </summary>
    public bool ReliesOnFileHashes { get; init; }

    /// <summary>Delivers all steps, and returns the number of plain bytes that came from the network.</summary>
    public async Task<long> RunAsync(IAsyncEnumerable<FileStep> steps, IStepSink sink, CancellationToken cancellationToken)
    {
        long fetchedBytes = 0;
        Task delivering = Task.CompletedTask;
        try
        {
            await foreach (List<FileStep> batch in BatchAsync(steps, cancellationToken).ConfigureAwait(false))
            {
                Chunk[] chunks = [.. batch.Select(static step => step.Chunk).OfType<Chunk>().Distinct()];
                Dictionary<Chunk, ReadOnlyMemory<byte>> plain = local?.Read(chunks, cancellationToken) ?? [];
                Chunk[] missing = Array.FindAll(chunks, chunk => !plain.ContainsKey(chunk));
                ReadOnlyMemory<byte>[] fetched = await source.FetchAsync(missing, cancellationToken).ConfigureAwait(false);
                fetchedBytes += missing.Sum(chunk => (long)root.PlainLengthOf(chunk));
                await delivering.ConfigureAwait(false);
                delivering = Task.Run(DeliverAsync, CancellationToken.None);

                // A batch that has arrived is delivered even after a cancellation, so that the next run need not fetch it again.
                async Task DeliverAsync()
                {
                    await OpenAllAsync(missing, fetched, ChunksToOpen(batch)).ConfigureAwait(false);
                    foreach ((Chunk chunk, ReadOnlyMemory<byte> bytes) in missing.Zip(fetched))
                        plain[chunk] = bytes;
                    foreach (FileStep step in batch)
                        sink.Accept(step, step.Chunk is { } chunk ? plain[chunk].Span : []);
                }
            }

            await delivering.ConfigureAwait(false);
            return fetchedBytes;
        }
        finally
        {
            await delivering.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async IAsyncEnumerable<List<FileStep>> BatchAsync(
        IAsyncEnumerable<FileStep> steps, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        List<FileStep> batch = [];
        long bytes = 0;
        await foreach (FileStep step in steps.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            cancellationToken.ThrowIfCancellationRequested();
            bool isOtherBlob = batch is [.., var last] && last.Chunk?.Blob != step.Chunk?.Blob;
            if (bytes >= (isOtherBlob ? MinBatchBytes : MaxBatchBytes) || batch.Count == MaxBatchSteps)
            {
                yield return batch;
                batch = [];
                bytes = 0;
            }

            batch.Add(step);
            bytes += step.Chunk?.Length ?? 0;
        }

        yield return batch;
    }

    private HashSet<Chunk> ChunksToOpen(List<FileStep> batch) =>
        [.. batch.Where(step => !IsCheckedWhole(step.File)).Select(static step => step.Chunk).OfType<Chunk>()];

    private bool IsCheckedWhole(ManifestFile file) =>
        ReliesOnFileHashes && !root.IsPrivate && file is { Chunks.Length: > 1, Size: <= Chunk.MaxBytes };

    /// <summary>Replaces the stored bytes of each chosen chunk with its verified plain bytes.</summary>
    private Task OpenAllAsync(Chunk[] chunks, ReadOnlyMemory<byte>[] bytes, HashSet<Chunk> chosen) =>
        Parallel.ForAsync(0, chunks.Length, (index, _) =>
        {
            if (chosen.Contains(chunks[index]))
                bytes[index] = root.Open(chunks[index], bytes[index]);
            return ValueTask.CompletedTask;
        });
}
