using Walrus.Core.Identifiers;

namespace Walrus.Core.Challenges;

/// <summary>
/// Computes the answers of one shard from the challenged blocks of its slivers, blob by blob.
/// The memory in use does not depend on how many blobs are challenged: about 6 MB with 1000 shards. One thread at a time.
/// </summary>
public sealed unsafe class ShardAnswering : IDisposable
{
    private readonly ChallengeQuestion _question;
    private readonly ShardIndex _shard;
    private readonly IPairValuesSink? _sink;
    private readonly PairMessages _messages;
    private Batches? _batches;
    private int _added;
    private int _valuesLength;

    /// <summary>Before the first blob.</summary>
    /// <param name="question">What is asked.</param>
    /// <param name="shard">Who answers.</param>
    /// <param name="sink">Optionally receives the values that are hashed.</param>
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

    /// <summary>Takes the blocks of the next blob, in the order of the question.</summary>
    /// <param name="primary">Those of the k2 symbols of the shard's primary sliver; none for a sliver that counts as zeros.</param>
    /// <param name="secondary">Those of the k1 symbols of its secondary sliver; none for a sliver that counts as zeros.</param>
    /// <exception cref="ArgumentException">These are not the blocks that are asked for.</exception>
    /// <exception cref="InvalidOperationException">There is no other blob.</exception>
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

    /// <summary>Hashes what was added, and frees most of the memory until the next blob. So a node's shards can take turns.</summary>
    internal void Suspend()
    {
        if (_batches is null)
            return;
        Extend(_batches);
        _batches.Dispose();
        _batches = null;
        _messages.Resize(0);
    }

    /// <summary>The answers, when all blobs have been added.</summary>
    /// <exception cref="InvalidOperationException">Blobs are missing.</exception>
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
