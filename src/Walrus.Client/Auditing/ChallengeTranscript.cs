using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Auditing;

/// <summary>
/// Everything that an epoch's challenge left behind, as gateways give it from its end on. It shows
/// why each shard was paid or not, without further requests; see <see cref="ChallengeAudit"/>.
/// </summary>
/// <param name="NetworkId">The network.</param>
/// <param name="ChallengeChainEnd">End of the hash chain in the genesis; zero once the committee orders the ledger.</param>
/// <param name="Epoch">The epoch.</param>
/// <param name="Committee">Its members.</param>
/// <param name="Transactions">What the ledger took in of the challenge, in its order.</param>
/// <param name="Events">What the ledger said about the challenge, in its order.</param>
/// <param name="Rounds">The rounds that were opened.</param>
public sealed record ChallengeTranscript(
    Bytes32 NetworkId, Bytes32 ChallengeChainEnd, uint Epoch, ImmutableArray<TranscriptMember> Committee,
    ImmutableArray<TranscriptCommand> Transactions, ImmutableArray<TranscriptEvent> Events, ImmutableArray<TranscriptRound> Rounds)
{
    /// <summary>Reads the JSON form.</summary>
    /// <exception cref="JsonException">It is something else.</exception>
    public static ChallengeTranscript Read(Stream json)
    {
        ArgumentNullException.ThrowIfNull(json);
        using MemoryStream file = new();
        json.CopyTo(file);
        return Parse(file.GetBuffer().AsMemory(0, (int)file.Length));
    }

    /// <summary>Writes the JSON form.</summary>
    public void Write(Stream json) => JsonSerializer.Serialize(json, this, TranscriptJson.Default.ChallengeTranscript);

    /// <inheritdoc cref="Read"/>
    internal static ChallengeTranscript Parse(ReadOnlyMemory<byte> file) =>
        JsonSerializer.Deserialize(TextFile.ToUtf8(file).Span, TranscriptJson.Default.ChallengeTranscript)
        ?? throw new JsonException("A transcript must be a JSON object.");
}

/// <summary>A member of the committee.</summary>
/// <param name="Node">The node.</param>
/// <param name="PublicKey">Its BLS key.</param>
/// <param name="Shards">Its shards.</param>
public sealed record TranscriptMember(ObjectId Node, ReadOnlyMemory<byte> PublicKey, ImmutableArray<ShardIndex> Shards);

/// <summary>A command about the challenge. Kinds that are added later read as this.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "command", IgnoreUnrecognizedTypeDiscriminators = true)]
[JsonDerivedType(typeof(RevealedNonce), "revealNonce")]
[JsonDerivedType(typeof(OpenedRound), "openChallenge")]
[JsonDerivedType(typeof(CommittedAnswers), "commitAnswers")]
[JsonDerivedType(typeof(DisputedAnswers), "disputeAnswers")]
public record TranscriptCommand;

/// <summary>A node showed that it had stopped serving.</summary>
/// <param name="Node">The node.</param>
/// <param name="Round">The round.</param>
/// <param name="Signature">The nonce.</param>
public sealed record RevealedNonce(ObjectId Node, byte Round, ReadOnlyMemory<byte> Signature) : TranscriptCommand;

/// <summary>A round was opened.</summary>
/// <param name="Round">The round.</param>
/// <param name="Preimage">The element of the hash chain.</param>
public sealed record OpenedRound(byte Round, Bytes32 Preimage) : TranscriptCommand;

/// <summary>A node committed to the answers of its shards.</summary>
/// <param name="Node">The node.</param>
/// <param name="Round">The round.</param>
/// <param name="Commitments">One for each shard that can answer.</param>
public sealed record CommittedAnswers(ObjectId Node, byte Round, ImmutableArray<TranscriptCommitment> Commitments) : TranscriptCommand;

/// <summary>A node found answers wrong.</summary>
/// <param name="Node">The node.</param>
/// <param name="Shards">Whose answers.</param>
public sealed record DisputedAnswers(ObjectId Node, ImmutableArray<ShardIndex> Shards) : TranscriptCommand;

/// <summary>A shard's commitment to its answers.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Hash">Hash of its answers.</param>
public sealed record TranscriptCommitment(ShardIndex Shard, Bytes32 Hash);

/// <summary>An event about the challenge. Kinds that tell nothing more than the commands read as this.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "event", IgnoreUnrecognizedTypeDiscriminators = true)]
[JsonDerivedType(typeof(TranscriptOpening), "challengeOpened")]
[JsonDerivedType(typeof(TranscriptSettlement), "challengeSettled")]
public record TranscriptEvent;

/// <summary>The parameters that the ledger derived when a round opened.</summary>
/// <param name="Round">The round.</param>
/// <param name="Seed">R.</param>
/// <param name="Eligible">M, how many blobs were eligible.</param>
/// <param name="Windows">K, how many windows were laid.</param>
public sealed record TranscriptOpening(byte Round, Bytes32 Seed, ulong Eligible, uint Windows) : TranscriptEvent;

/// <summary>The result on which the ledger based its payments.</summary>
/// <param name="Applied">Whether unproven shards lost anything.</param>
/// <param name="Unproven">The shards that were not proven.</param>
public sealed record TranscriptSettlement(bool Applied, ImmutableArray<ShardIndex> Unproven) : TranscriptEvent;

/// <summary>The evidence that nodes exchanged in a round.</summary>
/// <param name="Round">The round.</param>
/// <param name="Blobs">C, ascending.</param>
/// <param name="Answers">Answers of the shards that showed them.</param>
/// <param name="Disputes">Pairs of shards that disagreed.</param>
public sealed record TranscriptRound(
    byte Round, ImmutableArray<TranscriptBlob> Blobs, ImmutableArray<TranscriptAnswers> Answers,
    ImmutableArray<TranscriptDispute> Disputes);

/// <summary>A challenged blob.</summary>
/// <param name="Id">The blob.</param>
/// <param name="Size">Its unencoded bytes.</param>
public sealed record TranscriptBlob(BlobId Id, long Size);

/// <summary>The answers of a shard with shards 0 … n − 1.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Answers">The answers.</param>
public sealed record TranscriptAnswers(ShardIndex Shard, ImmutableArray<Bytes32> Answers);

/// <summary>Why a shard was disputed: what was compared, and what it showed for itself.</summary>
/// <param name="Shard">The disputed shard.</param>
/// <param name="By">The shard that found another answer.</param>
/// <param name="Values">What the disputed shard says its answer was computed from; null if it said nothing.</param>
/// <param name="OwnValues">What the answer of the other was computed from.</param>
/// <param name="Excused">Blobs that do not count, because they are invalid or were denied.</param>
/// <param name="Symbols">What the disputed shard showed for values that differ.</param>
public sealed record TranscriptDispute(
    ShardIndex Shard, ShardIndex By, ReadOnlyMemory<byte>? Values, ReadOnlyMemory<byte> OwnValues,
    ImmutableArray<BlobId> Excused, ImmutableArray<TranscriptSymbol> Symbols);

/// <summary>A symbol with its proof.</summary>
/// <param name="Blob">The blob.</param>
/// <param name="Symbol">The recovery symbol in BCS.</param>
/// <param name="Metadata">The blob's metadata in BCS.</param>
public sealed record TranscriptSymbol(BlobId Blob, ReadOnlyMemory<byte> Symbol, ReadOnlyMemory<byte> Metadata);
