using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;

namespace Walrus.Client.Auditing;

/// <summary>Judges the symbols of column blobs that a round's transcript shows (compact 3).</summary>
internal sealed class CompactAudit
{
    private readonly CompactQuestion _question;
    private readonly Dictionary<BlobId, ColumnRoots> _roots = [];

    /// <exception cref="ProtocolException">The transcript is malformed.</exception>
    public CompactAudit(CompactTranscript transcript, RedStuffParameters parameters, Bytes32 seed)
    {
        _question = CompactQuestion.For(parameters, seed, [.. transcript.Blobs.Select(static blob => blob.Id)])
            ?? throw new ChallengeAuditException("It lists no column blob.");
        Answers = [.. transcript.Answers.Select(Parse)];
        foreach (ReadOnlyMemory<byte> bytes in transcript.Metadata)
        {
            BlobMetadata parsed = BcsFormat.FromBytes<BlobMetadata>(bytes.Span);
            VerifiedBlobMetadata metadata = VerifiedBlobMetadata.Verify(parsed.ComputeBlobId(), parsed, parameters);
            if (!metadata.HasColumns || !_question.Blobs.Contains(metadata.BlobId))
                throw new ChallengeAuditException($"Blob {metadata.BlobId} is not one of its column blobs.");
            _roots[metadata.BlobId] = new ColumnRoots(metadata);
        }
    }

    public IReadOnlyList<ShardAnswers> Answers { get; }

    /// <summary>Describes what is wrong with a shard's symbols, or returns null if the transcript shows nothing wrong.</summary>
    public string? FindFault(ShardAnswers shown)
    {
        if (shown.Compact is not { } answer)
            return "it committed to no symbols of column blobs";
        if (answer.Symbols.IsEmpty)
            return null;
        int absent = answer.Symbols.Count(static symbol => symbol.IsAbsent);
        return _question.Judge(shown.Shard, answer, blob => _roots.GetValueOrDefault(blob)) switch
        {
            { IsCommitted: false } => "it showed symbols of column blobs that it had not committed to",
            { WrongBlob: { } blob } => $"its symbol of blob {blob} is wrong",
            _ when absent > 0 => $"it lacked {absent} of its {answer.Symbols.Length} symbols of column blobs",
            _ => null,
        };
    }

    private static ShardAnswers Parse(CompactTranscriptAnswers shown) => new(shown.Shard, shown.Answers)
    {
        Compact = new(shown.SymbolsHash, [.. shown.Symbols.Select(static bytes => BcsFormat.FromBytes<PickedSymbol>(bytes.Span))]),
    };
}
