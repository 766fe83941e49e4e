using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Recovery;

namespace Walrus.Support.Blobs;

/// <summary>Encodes blobs and computes each shard's answers to a storage challenge on them.</summary>
internal sealed class AnsweredBlobs
{
    private readonly EncodedBlob[] _blobs;

    public AnsweredBlobs(int shards, Bytes32 seed, IEnumerable<byte[]> blobs)
    {
        _blobs = [.. blobs.Select(bytes => new EncodedBlob(shards, bytes)).OrderBy(blob => blob.Metadata.BlobId)];
        Question = new ChallengeQuestion(
            new RedStuffParameters(shards), seed, _blobs.Select(blob => (blob.Metadata.BlobId, blob.Metadata.SymbolSize)));
    }

    public ChallengeQuestion Question { get; }

    private RedStuffParameters Parameters => Question.Parameters;

    /// <summary>Computes the answers of one shard.</summary>
    /// <param name="shard">The shard that answers.</param>
    /// <param name="values">Receives the values from which the answers are computed.</param>
    /// <param name="isHeld">Returns whether the shard holds a sliver. Missing slivers are treated as zeros.</param>
    public ShardAnswers Answer(int shard, ValuesInMemory? values = null, Func<BlobId, Axis, bool>? isHeld = null)
    {
        using ShardAnswering answering = new(Question, new ShardIndex(shard), values);
        for (int i = 0; i < _blobs.Length; i++)
            answering.Add(Blocks(i, shard, Axis.Primary, isHeld), Blocks(i, shard, Axis.Secondary, isHeld));
        return answering.Finish();
    }

    /// <summary>Computes the values of a pair of shards directly from the complete symbols of the expanded rows.</summary>
    public byte[] PlainValues(int one, int other) =>
    [
        .. Question.CellsOf(new ShardIndex(one), new ShardIndex(other)).SelectMany((cell, i) =>
        {
            EncodedBlob blob = _blobs[i / 2];
            ReadOnlyMemory<byte> symbol =
                blob.Expand(Axis.Primary, cell.SymbolIn(Parameters).Primary.Value).Symbol(cell.SymbolIn(Parameters).Secondary).Data;
            return cell.Blob.BlockOf(symbol.Span).ToArray();
        }),
    ];

    /// <summary>Returns the proof that a shard with intact slivers provides for a cell.</summary>
    public CellProof Prove(ChallengedCell cell, ShardIndex prover)
    {
        EncodedBlob blob = _blobs.Single(blob => blob.Metadata.BlobId == cell.Blob.Id);
        Axis axis = cell.AxisOf(prover);
        SymbolId symbol = cell.SymbolIn(Parameters);
        (SliverIndex source, SliverIndex target) = axis == Axis.Primary
            ? (symbol.Primary, symbol.Secondary)
            : (symbol.Secondary, symbol.Primary);
        return new CellProof(blob.Expand(axis, source.Value).RecoverySymbol(target), blob.Metadata);
    }

    private byte[] Blocks(int blob, int shard, Axis axis, Func<BlobId, Axis, bool>? isHeld)
    {
        ChallengedBlob asked = Question.Blobs[blob];
        if (isHeld?.Invoke(asked.Id, axis) == false)
            return [];
        SliverIndex sliver = Parameters.SliverOf(Parameters.PairOf(new ShardIndex(shard), asked.Id), axis);
        byte[] blocks = new byte[Parameters.SymbolsPerSliver(axis) * asked.BlockLength];
        asked.Gather(_blobs[blob].Sliver(axis, sliver.Value).Data.Span, blocks);
        return blocks;
    }
}

/// <summary>Stores in memory the values that one shard shares with each shard.</summary>
internal sealed class ValuesInMemory(ChallengeQuestion question) : IPairValuesSink
{
    private readonly byte[][] _values = [.. Enumerable.Range(0, question.Parameters.Shards).Select(_ => new byte[question.ValuesLength])];

    public byte[] this[int other] => _values[other];

    public void Write(ShardIndex other, int offset, ReadOnlySpan<byte> values) => values.CopyTo(_values[other.Value].AsSpan(offset));
}
