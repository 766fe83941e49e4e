using System.Collections.Immutable;
using System.Numerics;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Recovery;
using Walrus.Core.Signatures;
using Walrus.Ledger.Challenges;

namespace Walrus.Client.Auditing;

/// <summary>Recomputes an opened round: nonces, seed, challenged blobs, commitments and disputes (proof of storage 2 to 4).</summary>
internal sealed class RoundAudit
{
    // The highest epoch that is audited. Verifying its hash chain (three hashes per epoch) takes seconds, and no real network reaches it.
    private const uint LastEpoch = 1 << 22;

    // The largest number of challenge windows that governance can set.
    private const uint MaxWindows = 65_536;

    private readonly ChallengeTranscript _transcript;
    private readonly TranscriptCommittee _committee;
    private readonly TranscriptRound _round;
    private readonly ChallengeQuestion _question;
    private readonly CompactAudit? _compact;
    private readonly Dictionary<ShardIndex, ShardAnswers> _answers = [];

    /// <summary>Verifies the round that <paramref name="opening"/> opened.</summary>
    /// <exception cref="ChallengeAuditException">The round's opening does not match the values that were revealed earlier.</exception>
    public RoundAudit(ChallengeTranscript transcript, TranscriptCommittee committee, OpenedRound opening)
    {
        (_transcript, _committee) = (transcript, committee);
        _round = transcript.Rounds.FirstOrDefault(round => round.Round == opening.Round) ?? throw Wrong("is not shown", opening.Round);
        RequirePreimage(opening);
        ChallengeSeed seed = ChallengeSeed.OfRound(opening.Preimage, NoncesBefore(opening).Select(static nonce => nonce.Signature));
        TranscriptOpening said = transcript.Events.OfType<TranscriptOpening>().FirstOrDefault(said => said.Round == opening.Round)
            ?? throw Wrong("has no event");
        if (said.Seed != seed.Bytes)
            throw Wrong($"has the seed {seed.Bytes}, not {said.Seed}");
        RequireBlobs(_round.Blobs, seed, said);
        _compact = _round.Compact is { } compact ? ReadCompact(compact, seed, said) : null;
        _question = new ChallengeQuestion(
            committee.Parameters, seed.Bytes, _round.Blobs.Select(blob => (blob.Id, committee.Parameters.SymbolSize(blob.Size))));
        IEnumerable<ShardAnswers> pairwise = _round.Answers.Select(static shown => new ShardAnswers(shown.Shard, shown.Answers));
        foreach (ShardAnswers shown in pairwise.Concat(_compact?.Answers ?? []))
        {
            if (shown.Answers.Length != committee.Parameters.Shards || !_answers.TryAdd(shown.Shard, shown))
                throw Wrong($"shows answers of shard {shown.Shard} twice, or not with every shard");
        }
    }

    /// <summary>Verifies a shard's revealed answers against its commitment. Returns false if it revealed none.</summary>
    /// <exception cref="ChallengeAuditException">The answers do not match the commitment.</exception>
    public bool IsShown(TranscriptCommitment commitment)
    {
        if (!_answers.TryGetValue(commitment.Shard, out ShardAnswers? answers))
            return false;
        if (answers.ComputeCommitment() != commitment.Hash)
            throw Wrong($"shows answers of shard {commitment.Shard} that it did not commit to");
        return true;
    }

    /// <summary>Returns the verdict on each recorded dispute against a shard.</summary>
    /// <exception cref="ChallengeAuditException">The evidence does not match its dispute.</exception>
    public IEnumerable<PairVerdict> Judge(ShardIndex disputed) => _round.Disputes.Where(dispute => dispute.Shard == disputed).Select(Judge);

    /// <summary>Describes what is wrong with a shard's symbols of column blobs, or returns null if nothing wrong is shown.</summary>
    public string? FindCompactFault(ShardIndex shard) => _answers.GetValueOrDefault(shard) is { } shown ? _compact?.FindFault(shown) : null;

    private CompactAudit ReadCompact(CompactTranscript compact, ChallengeSeed seed, TranscriptOpening said)
    {
        RequireBlobs(compact.Blobs, seed, said);
        try
        {
            return new CompactAudit(compact, _committee.Parameters, seed.Bytes);
        }
        catch (ProtocolException exception)
        {
            throw Wrong($"has invalid evidence about column blobs: {exception.Message.TrimEnd('.')}");
        }
    }

    private PairVerdict Judge(TranscriptDispute dispute)
    {
        if (dispute.By.Value >= _committee.Parameters.Shards)
            throw Wrong($"has a dispute by shard {dispute.By}, which does not exist");
        if (!_answers.TryGetValue(dispute.Shard, out ShardAnswers? theirs))
            return PairVerdict.Dispute;
        Bytes32 own = AnswerFormat.Answer(_question.Seed, dispute.By, dispute.Shard, dispute.OwnValues.Span);
        if (dispute.OwnValues.Length != _question.ValuesLength
            || (_answers.TryGetValue(dispute.By, out ShardAnswers? shown) && shown[dispute.Shard] != own))
            throw Wrong($"shows values of shard {dispute.By} that are not behind its answer");
        ILookup<(BlobId, Axis, SymbolId), CellProof> proofs = dispute.Symbols.Select(Read).ToLookup(
            static proof => (proof.Metadata.BlobId, proof.Symbol.SourceAxis, proof.Symbol.Id));
        return new PairComparison(_question, dispute.By, dispute.Shard, dispute.Excused.Contains).Judge(
            own, theirs[dispute.By], () => dispute.OwnValues, dispute.Values,
            cell => proofs[(cell.Blob.Id, cell.AxisOf(dispute.Shard), cell.SymbolIn(_committee.Parameters))].FirstOrDefault());
    }

    private CellProof Read(TranscriptSymbol shown)
    {
        try
        {
            BlobMetadata metadata = BcsFormat.FromBytes<BlobMetadata>(shown.Metadata.Span);
            return new CellProof(
                BcsFormat.FromBytes<GeneralRecoverySymbol>(shown.Symbol.Span),
                VerifiedBlobMetadata.Verify(shown.Blob, metadata, _committee.Parameters));
        }
        catch (ProtocolException exception)
        {
            throw Wrong($"shows no symbol of blob {shown.Blob}: {exception.Message}");
        }
    }

    private void RequirePreimage(OpenedRound opening)
    {
        bool isFree = _transcript.ChallengeChainEnd == default || opening.Round == ChallengeSchedule.MostRounds - 1;
        if (isFree && opening.Preimage == default)
            return;
        if (_transcript.Epoch > LastEpoch)
            throw Wrong($"is of epoch {_transcript.Epoch}, for which no hash chain is long enough");
        if (ChallengeChain.Hash(opening.Preimage, ChallengeChain.ElementOf(new Epoch(_transcript.Epoch), opening.Round))
            != _transcript.ChallengeChainEnd)
            throw Wrong("was opened with a hash that is not the next in the network's chain");
    }

    /// <summary>Returns the nonces from which the seed is derived, ordered by node id.</summary>
    private RevealedNonce[] NoncesBefore(OpenedRound opening)
    {
        RevealedNonce[] nonces =
        [
            .. _transcript.Transactions.TakeWhile(command => !ReferenceEquals(command, opening)).OfType<RevealedNonce>()
                .Where(nonce => nonce.Round == opening.Round).OrderBy(static nonce => nonce.Node),
        ];
        if (!ShardWeights.IsQuorum(_committee.WeightOf(nonces.Select(static nonce => nonce.Node)), _committee.Parameters.Shards))
            throw Wrong("was opened before a quorum had revealed its nonces");
        byte[] message =
            new ProtocolMessage(new Epoch(_transcript.Epoch), new ChallengeNonceMessage(_transcript.NetworkId, opening.Round)).ToBytes();
        foreach (RevealedNonce nonce in nonces)
        {
            if (!IsSigned(message, nonce))
                throw Wrong($"has a nonce that node {nonce.Node} did not sign");
        }

        return nonces;
    }

    private bool IsSigned(byte[] message, RevealedNonce nonce)
    {
        try
        {
            return BlsVerifier.Verify(
                BlsPublicKey.Parse(_committee[nonce.Node].PublicKey.Span), message, BlsSignature.Parse(nonce.Signature.Span));
        }
        catch (Exception ex) when (ex is InvalidKeyException or InvalidSignatureException)
        {
            return false;
        }
    }

    /// <summary>Checks that every listed blob is in a window. Checking that no blob is omitted would need the whole ledger.</summary>
    private void RequireBlobs(ImmutableArray<TranscriptBlob> blobs, ChallengeSeed seed, TranscriptOpening said)
    {
        BigInteger length = ChallengeWindow.LengthFor(said.Eligible);
        Bytes32[] starts =
        [
            .. Enumerable.Range(0, (int)Math.Min(said.Windows, MaxWindows))
                .Select(i => seed.WindowStart(new Epoch(_transcript.Epoch), default, (uint)i)).Order(),
        ];
        for (int i = 0; i < blobs.Length; i++)
        {
            TranscriptBlob blob = blobs[i];
            if (blob.Size < 0 || blob.Size > _committee.Parameters.MaxBlobSize || (i > 0 && blobs[i - 1].Id >= blob.Id))
                throw Wrong($"lists blob {blob.Id} out of order, or with an invalid size");
            int next = Array.BinarySearch(starts, blob.Id.Bytes);
            // All windows have the same length, so only the last window that starts before the blob needs to be checked.
            int last = next >= 0 ? next : (~next + starts.Length - 1) % Math.Max(starts.Length, 1);
            if (starts.Length == 0 || !ChallengeWindow.From(starts[last], length).Contains(blob.Id.Bytes))
                throw Wrong($"does not challenge blob {blob.Id}");
        }
    }

    private ChallengeAuditException Wrong(string what, byte? round = null) =>
        new($"Round {round ?? _round.Round} of the transcript {what}.");
}
