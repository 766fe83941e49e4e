using System.Collections.Concurrent;
using Microsoft.Win32.SafeHandles;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;

namespace Walrus.Grains.Challenges;

/// <summary>
/// The values behind a node's answers to one challenge, for members that found others. Those of a shard are
/// written to a file when they are first asked for; from then on, a request costs one read. The files go with this object.
/// </summary>
/// <param name="answerer">Computes them.</param>
/// <param name="question">What was asked.</param>
/// <param name="isExcused">As the answers were computed.</param>
/// <param name="files">Where the files are, and how their names begin.</param>
public sealed class ChallengeValues(
    ChallengeAnswerer answerer, ChallengeQuestion question, Func<BlobId, bool> isExcused, string files) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<ShardIndex, Lazy<Task<SafeFileHandle?>>> _files = new();
    private readonly CancellationTokenSource _disposing = new();

    /// <summary>The values of an own shard with another; null when the shard lacks a sliver.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such shard.</exception>
    /// <exception cref="IOException">The file cannot be written or read; a later request tries again.</exception>
    public async ValueTask<byte[]?> FindAsync(ShardIndex own, ShardIndex other, CancellationToken cancellation)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(other.Value, question.Parameters.Shards, nameof(other));
        Lazy<Task<SafeFileHandle?>> file = _files.GetOrAdd(own, shard => new Lazy<Task<SafeFileHandle?>>(() => WriteAsync(shard)));
        try
        {
            // Others may wait for the same file: writing continues if this request is cancelled.
            if (await file.Value.WaitAsync(cancellation) is { } handle)
                return await ReadAsync(handle, other, cancellation);
        }
        catch when (file.Value.IsFaulted)
        {
            _files.TryRemove(KeyValuePair.Create(own, file));
            throw;
        }

        // The sliver may be recovered by the next request.
        _files.TryRemove(KeyValuePair.Create(own, file));
        return null;
    }

    /// <summary>Stops what is being written, and deletes the files.</summary>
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

    /// <summary>The values with shard 0, then those with shard 1, and so on.</summary>
    private sealed class ValuesFile(SafeFileHandle file, int length) : IPairValuesSink
    {
        public void Write(ShardIndex other, int offset, ReadOnlySpan<byte> values) =>
            RandomAccess.Write(file, values, (long)other.Value * length + offset);
    }
}
