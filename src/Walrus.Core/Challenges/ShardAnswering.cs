using Walrus.Core.Identifiers;

namespace Walrus.Core.Challenges;

/// <summary>
/// Computes one shard's answers from the challenged blocks of its slivers, one blob at a time. Memory use is about 6 MB with 1000 shards,
/// regardless of how many blobs are challenged. This type is not thread-safe.
/// </summary>
internal sealed unsafe class ShardAnswering : IDisposable
{
    private readonly ChallengeQuestion _question;
    private readonly ShardIndex _shard;
    private readonly IPairValuesSink? _sink;
    private readonly PairMessages _messages;
    private Batches? _batches;
    private int _added;
    private int _valuesLength;

    /// <summary>Starts the computation, with no blobs added yet.</summary>
    /// <param name="shard">The shard whose answers are computed.</param>
    /// <param name="sink">An optional sink that receives the values as they are hashed.</param>
    /// <exception cref="ArgumentOutOfRangeException">There is no such shard.</exception>
    public ShardAnswering(ChallengeQuestion question, ShardIndex shard, IPairValuesSink? sink = null)
    {
        int shards = question.Parameters.Shards;
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(shard.Value, shards, nameof(shard));
        (_question, _shard, _sink) = (question, shard, sink);
        _messages = new PairMessages(shards, AnswerFormat.HeaderLength);
        for (int other = 0; other < shards; other++)
            AnswerFormat.WriteHeader(
                question.Seed, shard, new ShardIndex(other), new Span<byte>(_messages.EndOf(other), AnswerFormat.HeaderLength));
        _messages.Append(AnswerFormat.HeaderLength);
    }

    /// <summary>Adds the blocks of the next blob. Blobs must be added in the order in which the question lists them.</summary>
    /// <param name="primary">The blocks of the k2 symbols of the shard's primary sliver. An empty span is treated as all zeros.</param>
    /// <param name="secondary">The blocks of the k1 symbols of the shard's secondary sliver. An empty span is treated as all zeros.</param>
    /// <exception cref="ArgumentException">The blocks do not have the expected length.</exception>
    /// <exception cref="InvalidOperationException">All blobs have already been added.</exception>
    public void Add(ReadOnlySpan<byte> primary, ReadOnlySpan<byte> secondary)
    {
        if (_added == _question.Blobs.Length)
            throw new InvalidOperationException($"All {_added} challenged blobs have been added.");
        ChallengedBlob blob = _question.Blobs[_added];
        RequireBlocks(blob, Axis.Primary, primary);
        RequireBlocks(blob, Axis.Secondary, secondary);
        _batches ??= Resume();
        if (!_batches.Rows.HasRoomFor(blob))
            Extend(_batches);
        _batches.Rows.Add(blob, primary);
        _batches.Columns.Add(blob, secondary);
        _added++;
    }

    /// <summary>
    /// Hashes the pending blocks and frees most of the memory until the next blob is added, so that a node can alternate between its
    /// shards.
    /// </summary>
    internal void Suspend()
    {
        if (_batches is null)
            return;
        Extend(_batches);
        _batches.Dispose();
        _batches = null;
        _messages.Resize(0);
    }

    /// <summary>Returns the answers. Call this after all blobs have been added.</summary>
    /// <exception cref="InvalidOperationException">Some blobs have not been added.</exception>
    public ShardAnswers Finish()
    {
        if (_added < _question.Blobs.Length)
            throw new InvalidOperationException(
                $"{_question.Blobs.Length - _added} of {_question.Blobs.Length} challenged blobs have not been added.");
        Suspend();
        return new ShardAnswers(_shard, [.. _messages.Finish()]);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _batches?.Dispose();
        _messages.Dispose();
    }

    private void RequireBlocks(ChallengedBlob blob, Axis axis, ReadOnlySpan<byte> blocks)
    {
        int expected = _question.Parameters.SymbolsPerSliver(axis) * blob.BlockLength;
        if (!blocks.IsEmpty && blocks.Length != expected)
            throw new ArgumentException($"The {axis} sliver of blob {blob.Id} has {expected} challenged bytes, not {blocks.Length}.");
    }

    private Batches Resume()
    {
        _messages.Resize(ChallengeBlockBatch.MaxValuesLength);
        return new Batches(new(_question.Parameters, Axis.Primary, _shard), new(_question.Parameters, Axis.Secondary, _shard));
    }

    private void Extend(Batches batches)
    {
        int length = 2 * batches.Rows.Length;
        batches.Rows.MoveTo(_messages);
        batches.Columns.MoveTo(_messages);
        for (int other = 0; _sink is not null && other < _question.Parameters.Shards; other++)
            _sink.Write(new ShardIndex(other), _valuesLength, new ReadOnlySpan<byte>(_messages.EndOf(other), length));
        _messages.Append(length);
        _valuesLength += length;
    }

    private sealed record Batches(ChallengeBlockBatch Rows, ChallengeBlockBatch Columns) : IDisposable
    {
        public void Dispose()
        {
            Rows.Dispose();
            Columns.Dispose();
        }
    }
}
