using System.Collections.Immutable;
using Walrus.Client.Auditing;
using Walrus.Core.Bcs;
using Walrus.Core.Challenges;
using Walrus.Core.Encoding;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;
using Walrus.Core.Signatures;
using Walrus.Ledger.Challenges;
using Walrus.Support.Vectors;

namespace Walrus.Support.Blobs;

/// <summary>
/// Builds the transcript of the second round of a challenge, with real signatures, blobs and answers. There are seven shards. Shard 5 has
/// lost the slivers of one blob and answers with zeros, and shard 6 is offline.
/// </summary>
internal static class TranscribedChallenge
{
    public const byte Round = 1;

    private const uint Windows = 32;
    private static readonly Epoch Epoch = new(3);
    private static readonly int[][] Holdings = [[0, 1, 2], [3, 4], [5], [6]];
    private static readonly Bytes32 Network = Blake2b256.Hash("network"u8);
    private static readonly ChallengeChain Chain = new(Blake2b256.Hash("secret"u8), epochs: 8);

    /// <summary>Creates the public transcript as it is before the ledger settles the challenge.</summary>
    public static ChallengeTranscript Create()
    {
        TranscriptMember[] members = [.. Holdings.Select((shards, i) =>
            new TranscriptMember(Node(i), Key(i).PublicKey.Bytes, [.. shards.Select(static shard => new ShardIndex(shard))]))];
        RevealedNonce[] nonces = [.. Enumerable.Range(0, 3).Select(i =>
            new RevealedNonce(Node(i), Round, SignedMessage.Sign(Key(i), Epoch, new ChallengeNonceMessage(Network, Round)).Signature))];
        OpenedRound opening = new(Round, Chain.Preimage(Epoch, Round)!.Value);
        ChallengeSeed seed =
            ChallengeSeed.OfRound(opening.Preimage, nonces.OrderBy(static nonce => nonce.Node).Select(static nonce => nonce.Signature));
        Dictionary<BlobId, byte[]> eligible = Contents();
        IReadOnlyList<BlobId> challenged = new ChallengeSelection(seed, Epoch, (int)Windows).Of([.. eligible.Keys.Order()]);
        AnsweredBlobs blobs = new(7, seed.Bytes, challenged.Select(id => eligible[id]));
        ShardAnswers[] answers =
            [.. Enumerable.Range(0, 6).Select(shard => blobs.Answer(shard, isHeld: (blob, _) => shard != 5 || blob != challenged[0]))];
        return new ChallengeTranscript(
            Network, Chain.End, Epoch.Value, [.. members],
            [.. nonces, opening, .. Commitments(answers), new DisputedAnswers(Node(0), [new ShardIndex(5)])],
            [new TranscriptOpening(Round, seed.Bytes, (ulong)eligible.Count, Windows)],
            [
                new TranscriptRound(
                    Round, [.. challenged.Select(id => new TranscriptBlob(id, eligible[id].Length))],
                    [.. answers.Select(static shard => new TranscriptAnswers(shard.Shard, shard.Answers))],
                    [Dispute(blobs, challenged[0], disputed: 5, by: 0)]),
            ]);
    }

    public static ObjectId Node(int number) => new(Blake2b256.Hash([(byte)number]));

    private static IEnumerable<TranscriptCommand> Commitments(ShardAnswers[] answers) =>
        Holdings.Take(3).Select((shards, i) => new CommittedAnswers(
            Node(i), Round,
            [.. shards.Select(shard => new TranscriptCommitment(new ShardIndex(shard), answers[shard].ComputeCommitment()))]));

    /// <summary>Creates a dispute in which the disputed shard reveals the zeros that it hashed, and symbols that contradict them.</summary>
    private static TranscriptDispute Dispute(AnsweredBlobs blobs, BlobId lost, int disputed, int by)
    {
        ValuesInMemory theirs = new(blobs.Question), own = new(blobs.Question);
        blobs.Answer(disputed, theirs, (blob, _) => blob != lost);
        blobs.Answer(by, own);
        ImmutableArray<TranscriptSymbol> symbols =
        [
            .. blobs.Question.CellsOf(new ShardIndex(disputed), new ShardIndex(by)).Where(cell => cell.Blob.Id == lost)
                .Select(cell => blobs.Prove(cell, new ShardIndex(disputed)))
                .Select(proof => new TranscriptSymbol(lost, BcsFormat.ToBytes(proof.Symbol), BcsFormat.ToBytes(proof.Metadata.Metadata))),
        ];
        return new TranscriptDispute(new ShardIndex(disputed), new ShardIndex(by), theirs[by], own[disputed], [], symbols);
    }

    private static Dictionary<BlobId, byte[]> Contents() => Enumerable.Range(1, 5)
        .Select(static seed => new Content("xorshift32", Seed: (uint)seed).Bytes(700 * seed))
        .ToDictionary(static bytes => new BlobEncoder(new RedStuffParameters(7)).ComputeMetadata(new MemoryBlobSource(bytes)).BlobId);

    private static BlsSecretKey Key(int number) => BlsSecretKey.FromSeed(Node(number).Bytes.ToArray());
}
