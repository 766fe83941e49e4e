using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Auditing;

/// <summary>
/// The complete record of an epoch's challenge, which gateways serve after the epoch ends. It is sufficient to verify why each shard was or
/// was not paid; see <see cref="ChallengeAudit"/>.
/// </summary>
/// <param name="NetworkId">The network.</param>
/// <param name="ChallengeChainEnd">The end of the hash chain in the genesis, or zero once the committee orders the ledger.</param>
/// <param name="Epoch">The epoch.</param>
/// <param name="Committee">The members of the epoch's committee.</param>
/// <param name="Transactions">The challenge commands that the ledger accepted, in order.</param>
/// <param name="Events">The challenge events that the ledger emitted, in order.</param>
/// <param name="Rounds">The rounds that were opened.</param>
internal sealed record ChallengeTranscript(
    Bytes32 NetworkId, Bytes32 ChallengeChainEnd, uint Epoch, ImmutableArray<TranscriptMember> Committee,
    ImmutableArray<TranscriptCommand> Transactions, ImmutableArray<TranscriptEvent> Events, ImmutableArray<TranscriptRound> Rounds)
{
    /// <summary>Reads a transcript from JSON.</summary>
    /// <exception cref="JsonException">The JSON is not a valid transcript.</exception>
    public static ChallengeTranscript Read(Stream json)
    {
        ArgumentNullException.ThrowIfNull(json);
        using MemoryStream file = new();
        json.CopyTo(file);
        return Parse(file.GetBuffer().AsMemory(0, (int)file.Length));
    }

    /// <summary>Writes the transcript as JSON.</summary>
    public void Write(Stream json) => JsonSerializer.Serialize(json, this, TranscriptJson.Default.ChallengeTranscript);

    /// <inheritdoc cref="Read"/>
    internal static ChallengeTranscript Parse(ReadOnlyMemory<byte> file) =>
        JsonSerializer.Deserialize(TextFile.Decode(file.Span), TranscriptJson.Default.ChallengeTranscript)
        ?? throw new JsonException("A transcript must be a JSON object.");
}

/// <summary>A member of the committee.</summary>
/// <param name="Node">The node.</param>
/// <param name="PublicKey">The node's BLS public key.</param>
/// <param name="Shards">The node's shards.</param>
internal sealed record TranscriptMember(ObjectId Node, ReadOnlyMemory<byte> PublicKey, ImmutableArray<ShardIndex> Shards);

/// <summary>A challenge command. Unknown kinds from later releases are deserialized as this base type.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "command", IgnoreUnrecognizedTypeDiscriminators = true)]
[JsonDerivedType(typeof(RevealedNonce), "revealNonce")]
[JsonDerivedType(typeof(OpenedRound), "openChallenge")]
[JsonDerivedType(typeof(CommittedAnswers), "commitAnswers")]
[JsonDerivedType(typeof(DisputedAnswers), "disputeAnswers")]
internal record TranscriptCommand;

/// <summary>A node revealed its nonce, which shows that it had stopped serving.</summary>
/// <param name="Node">The node.</param>
/// <param name="Round">The round.</param>
/// <param name="Signature">The nonce.</param>
internal sealed record RevealedNonce(ObjectId Node, byte Round, ReadOnlyMemory<byte> Signature) : TranscriptCommand;

/// <summary>A round was opened.</summary>
/// <param name="Round">The round.</param>
/// <param name="Preimage">The element of the hash chain.</param>
internal sealed record OpenedRound(byte Round, Bytes32 Preimage) : TranscriptCommand;

/// <summary>A node committed to the answers of its shards.</summary>
/// <param name="Node">The node.</param>
/// <param name="Round">The round.</param>
/// <param name="Commitments">One commitment for each shard that can answer.</param>
internal sealed record CommittedAnswers(ObjectId Node, byte Round, ImmutableArray<TranscriptCommitment> Commitments) : TranscriptCommand;

/// <summary>A node disputed the answers of some shards.</summary>
/// <param name="Node">The node.</param>
/// <param name="Shards">The shards whose answers are disputed.</param>
internal sealed record DisputedAnswers(ObjectId Node, ImmutableArray<ShardIndex> Shards) : TranscriptCommand;

/// <summary>A shard's commitment to its answers.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Hash">The hash of the shard's answers.</param>
internal sealed record TranscriptCommitment(ShardIndex Shard, Bytes32 Hash);

/// <summary>A challenge event. Kinds that add nothing to the commands are deserialized as this base type.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "event", IgnoreUnrecognizedTypeDiscriminators = true)]
[JsonDerivedType(typeof(TranscriptOpening), "challengeOpened")]
[JsonDerivedType(typeof(TranscriptSettlement), "challengeSettled")]
internal record TranscriptEvent;

/// <summary>The parameters that the ledger derived when a round opened.</summary>
/// <param name="Round">The round.</param>
/// <param name="Seed">The round's seed (R in the specification).</param>
/// <param name="Eligible">The number of eligible blobs (M).</param>
/// <param name="Windows">The number of windows (K).</param>
internal sealed record TranscriptOpening(byte Round, Bytes32 Seed, ulong Eligible, uint Windows) : TranscriptEvent;

/// <summary>The result on which the ledger based its payments.</summary>
/// <param name="Applied">Whether unproven shards went unpaid.</param>
/// <param name="Unproven">The shards that were not proven.</param>
internal sealed record TranscriptSettlement(bool Applied, ImmutableArray<ShardIndex> Unproven) : TranscriptEvent;

/// <summary>The evidence that nodes exchanged in a round.</summary>
/// <param name="Round">The round.</param>
/// <param name="Blobs">The challenged blobs (C in the specification), in ascending order.</param>
/// <param name="Answers">The answers of the shards that revealed them.</param>
/// <param name="Disputes">Pairs of shards that disagreed.</param>
internal sealed record TranscriptRound(
    byte Round, ImmutableArray<TranscriptBlob> Blobs, ImmutableArray<TranscriptAnswers> Answers,
    ImmutableArray<TranscriptDispute> Disputes)
{
    /// <summary>The evidence about column blobs, or null if the round sampled none.</summary>
    [JsonInclude, JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal CompactTranscript? Compact { get; set; }
}

/// <summary>A challenged blob.</summary>
/// <param name="Id">The blob.</param>
/// <param name="Size">The unencoded size in bytes.</param>
internal sealed record TranscriptBlob(BlobId Id, long Size);

/// <summary>A shard's answers, one for each of the shards 0 to n − 1.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="Answers">The answers.</param>
internal sealed record TranscriptAnswers(ShardIndex Shard, ImmutableArray<Bytes32> Answers);

/// <summary>The evidence in a dispute: the values that were compared, and the symbols that the disputed shard presented.</summary>
/// <param name="Shard">The disputed shard.</param>
/// <param name="By">The shard that computed a different answer.</param>
/// <param name="Values">The values from which the disputed shard claims to have computed its answer, or null if it sent none.</param>
/// <param name="OwnValues">The values from which the disputing shard computed its answer.</param>
/// <param name="Excused">The blobs that are excluded because they are invalid or were denied.</param>
/// <param name="Symbols">The symbols that the disputed shard presented for the values that differ.</param>
internal sealed record TranscriptDispute(
    ShardIndex Shard, ShardIndex By, ReadOnlyMemory<byte>? Values, ReadOnlyMemory<byte> OwnValues,
    ImmutableArray<BlobId> Excused, ImmutableArray<TranscriptSymbol> Symbols);

/// <summary>A symbol with its proof.</summary>
/// <param name="Blob">The blob.</param>
/// <param name="Symbol">The recovery symbol in BCS.</param>
/// <param name="Metadata">The blob's metadata in BCS.</param>
internal sealed record TranscriptSymbol(BlobId Blob, ReadOnlyMemory<byte> Symbol, ReadOnlyMemory<byte> Metadata);
