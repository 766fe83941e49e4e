using System.Collections.Concurrent;
using Microsoft.Win32.SafeHandles;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;

namespace Walrus.Node.Challenges;

/// <summary>
/// Provides the values from which a node computed its answers to one challenge, for members whose answers differ. A shard's values are
/// written to a file on the first request, so each later request costs one read. Disposing this object deletes the files.
/// </summary>
/// <param name="answerer">Computes the values.</param>
/// <param name="question">The challenge that was answered.</param>
/// <param name="isExcused">The predicate that was used to compute the answers.</param>
/// <param name="files">The path prefix of the files.</param>
internal sealed class ChallengeValues(
    ChallengeAnswerer answerer, ChallengeQuestion question, Func<BlobId, bool> isExcused, string files) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<ShardIndex, Lazy<Task<SafeFileHandle?>>> _files = new();
    private readonly CancellationTokenSource _disposing = new();

    /// <summary>
    /// Returns the values that one of the node's shards computed for another shard, or null if the node's shard is missing a sliver.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such shard.</exception>
    /// <exception cref="IOException">The file cannot be written or read; a later request tries again.</exception>
    public async ValueTask<byte[]?> FindAsync(ShardIndex own, ShardIndex other, CancellationToken cancellation)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(other.Value, question.Parameters.Shards, nameof(other));
        Lazy<Task<SafeFileHandle?>> file = _files.GetOrAdd(own, shard => new Lazy<Task<SafeFileHandle?>>(() => WriteAsync(shard)));
        try
        {
            // Other requests may be waiting for the same file, so writing continues if this request is cancelled.
            if (await file.Value.WaitAsync(cancellation) is { } handle)
                return await ReadAsync(handle, other, cancellation);
        }
        catch when (file.Value.IsFaulted)
        {
            _files.TryRemove(KeyValuePair.Create(own, file));
            throw;
        }

        // The result is not cached, because the sliver may be recovered before the next request.
        _files.TryRemove(KeyValuePair.Create(own, file));
        return null;
    }

    /// <summary>Cancels pending writes and deletes the files.</summary>
    public async ValueTask DisposeAsync()
    {
        await _disposing.CancelAsync();
        foreach (Lazy<Task<SafeFileHandle?>> file in _files.Values)
        {
            await ((Task)file.Value).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (file.Value.IsCompletedSuccessfully)
                (await file.Value)?.Dispose();
        }

        _disposing.Dispose();
    }

    private async Task<byte[]> ReadAsync(SafeFileHandle file, ShardIndex other, CancellationToken cancellationToken)
    {
        byte[] values = new byte[question.ValuesLength];
        for (int read = 0, more; read < values.Length; read += more)
        {
            more = await RandomAccess.ReadAsync(file, values.AsMemory(read), (long)other.Value * values.Length + read, cancellationToken);
            if (more == 0)
                throw new EndOfStreamException($"The file with the values of the challenge ends before those of shard {other}.");
        }

        return values;
    }

    private async Task<SafeFileHandle?> WriteAsync(ShardIndex shard)
    {
        SafeFileHandle file = File.OpenHandle(
            $"{files}-{question.Seed}-{shard}", FileMode.Create, FileAccess.ReadWrite, FileShare.None, FileOptions.DeleteOnClose);
        ShardAnswers? answers = null;
        try
        {
            answers =
                await answerer.WriteValuesAsync(question, shard, isExcused, new ValuesFile(file, question.ValuesLength), _disposing.Token);
            return answers is null ? null : file;
        }
        finally
        {
            if (answers is null)
                file.Dispose();
        }
    }

    /// <summary>Writes the values for each shard to a file, in shard order.</summary>
    private sealed class ValuesFile(SafeFileHandle file, int length) : IPairValuesSink
    {
        public void Write(ShardIndex other, int offset, ReadOnlySpan<byte> values) =>
            RandomAccess.Write(file, values, (long)other.Value * length + offset);
    }
}
