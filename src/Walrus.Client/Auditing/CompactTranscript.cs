using System.Collections.Immutable;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Auditing;

/// <summary>
/// The part of a round that concerns column blobs. The answers of such a round are listed here, because an auditor of release 1.2 would
/// find that they do not match their commitments, and would call the transcript forged.
/// </summary>
/// <param name="Blobs">The sampled column blobs, in ascending order.</param>
/// <param name="Answers">The answers of the shards that revealed them.</param>
/// <param name="Metadata">The metadata, in BCS, of the blobs of which a disputed shard showed a wrong symbol.</param>
internal sealed record CompactTranscript(
    ImmutableArray<TranscriptBlob> Blobs, ImmutableArray<CompactTranscriptAnswers> Answers, ImmutableArray<ReadOnlyMemory<byte>> Metadata);

/// <summary>A shard's pairwise answers and the hash of its symbols. The symbols, in BCS, are included only if it was disputed.</summary>
internal sealed record CompactTranscriptAnswers(
    ShardIndex Shard, ImmutableArray<Bytes32> Answers, Bytes32 SymbolsHash, ImmutableArray<ReadOnlyMemory<byte>> Symbols);
