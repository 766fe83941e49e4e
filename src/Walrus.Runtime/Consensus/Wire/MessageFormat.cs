using System.Collections.Immutable;
using Walrus.Consensus.Algorithm;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Request = Walrus.Consensus.Messages.Request;

namespace Walrus.Runtime.Consensus.Wire;

/// <summary>
/// Serializes consensus messages and the signing record (consensus 11). The read methods throw only <see cref="BcsException"/>.
/// </summary>
internal static class MessageFormat
{
    private const int MaxBitmapBytes = 128;

    public static Digest ToDigest(this Bytes32 bytes) => Digest.Read(bytes.ToArray());

    public static NodeId ToNodeId(this ObjectId node) => new(node.Bytes.ToDigest());

    public static ObjectId ToObjectId(this NodeId node)
    {
        Span<byte> bytes = stackalloc byte[Digest.Length];
        node.Value.Write(bytes);
        return new ObjectId(bytes);
    }

    public static byte[] ToBytes(Message message)
    {
        BcsWriter writer = new();
        Write(writer, message);
        return writer.ToArray();
    }

    /// <summary>Reads a sequence of concatenated messages without framing.</summary>
    public static List<Message> ReadAll(ReadOnlySpan<byte> bytes, int limit)
    {
        BcsReader reader = new(bytes);
        List<Message> messages = [];
        while (reader.Remaining > 0)
            messages.Add(messages.Count < limit ? Read(ref reader) : throw new BcsException($"There are more than {limit} messages."));
        return messages;
    }

    public static void Write(BcsWriter writer, Message message)
    {
        writer.U8(message switch { Proposal => 0, Vote => 1, QuorumCertificate => 2, VoteSet => 3, Decision => 4, _ => 5 });
        switch (message)
        {
            case Proposal proposal:
                WriteProposal(writer, proposal);
                break;
            case Vote vote:
                WriteVote(writer, vote);
                break;
            case QuorumCertificate certificate:
                WriteCertificate(writer, certificate);
                break;
            case VoteSet set:
                WritePlace(writer, set);
                writer.Vector(set.Votes, WriteVote);
                break;
            case Decision decision:
                WriteCandidate(writer, decision.Block);
                WriteCertificate(writer, decision.Commit);
                break;
            default:
                WritePlace(writer, message with { Round = message.Round + 1 });
                break;
        }
    }

    public static Message Read(ref BcsReader reader) => reader.U8() switch
    {
        0 => ReadProposal(ref reader),
        1 => ReadVote(ref reader),
        2 => ReadCertificate(ref reader),
        3 => new VoteSet(reader.U64(), ReadIndex(ref reader), [.. reader.Vector(ReadVote, minimumSize: BlsSignature.Length)]),
        4 => new Decision(ReadCandidate(ref reader), ReadCertificate(ref reader)),
        5 => new Request(reader.U64(), ReadIndex(ref reader) - 1),
        byte kind => throw new BcsException($"Unknown kind of consensus message: {kind}."),
    };

    public static void WriteRecord(BcsWriter writer, SigningRecord record)
    {
        writer.U64(record.Height);
        writer.U32((uint)record.State.Round);
        writer.U8((byte)record.State.Step);
        ReadOnlySpan<Message?> messages =
        [
            record.State.Locked?.Proposal, record.State.Locked?.Certificate, record.State.Valid?.Proposal, record.State.Valid?.Certificate,
            record.Proposal, record.Prevote, record.Precommit, record.RoundProof,
        ];
        foreach (Message? message in messages)
        {
            writer.Bool(message is not null);
            if (message is not null)
                Write(writer, message);
        }
    }

    public static SigningRecord ReadRecord(ref BcsReader reader) => new(
        reader.U64(),
        new RoundState(ReadIndex(ref reader), (Step)reader.U8(), ReadCertified(ref reader), ReadCertified(ref reader)),
        ReadOptional<Proposal>(ref reader),
        ReadOptional<Vote>(ref reader),
        ReadOptional<Vote>(ref reader),
        ReadOptional<Message>(ref reader));

    public static void WriteCertificate(BcsWriter writer, QuorumCertificate certificate)
    {
        WriteBallot(writer, certificate, certificate.Step, certificate.Value);
        byte[] bitmap = new byte[(certificate.Signers[^1] / 8) + 1];
        foreach (int signer in certificate.Signers)
            bitmap[signer / 8] |= (byte)(1 << (signer % 8));
        writer.Bytes(bitmap);
        writer.Fixed(certificate.Signature);
    }

    public static QuorumCertificate ReadCertificate(ref BcsReader reader) => new(
        reader.U64(), ReadIndex(ref reader), ReadStep(ref reader), reader.Option(ReadDigest), ReadSigners(ref reader),
        ReadSignature(ref reader));

    public static void WriteDigest(BcsWriter writer, Digest digest)
    {
        Span<byte> bytes = stackalloc byte[Digest.Length];
        digest.Write(bytes);
        writer.Fixed(bytes);
    }

    public static Digest ReadDigest(ref BcsReader reader) => Digest.Read(reader.Fixed(Digest.Length));

    /// <summary>Reads a round or a position in the committee. Neither is ever negative.</summary>
    public static int ReadIndex(ref BcsReader reader) =>
        reader.U32() is var value and < int.MaxValue ? (int)value : throw new BcsException("A round or a position is out of range.");

    private static void WriteProposal(BcsWriter writer, Proposal proposal)
    {
        WritePlace(writer, proposal);
        WriteCandidate(writer, proposal.Block);
        writer.Bool(proposal.Prevotes is not null);
        if (proposal.Prevotes is { } prevotes)
            WriteCertificate(writer, prevotes);
        writer.Fixed(proposal.Signature);
    }

    private static Proposal ReadProposal(ref BcsReader reader) => new(
        reader.U64(), ReadIndex(ref reader), ReadCandidate(ref reader), reader.Bool() ? ReadCertificate(ref reader) : null,
        ReadSignature(ref reader));

    private static void WriteVote(BcsWriter writer, Vote vote)
    {
        WriteBallot(writer, vote, vote.Step, vote.Value);
        writer.U32((uint)vote.Voter);
        writer.Fixed(vote.Signature);
    }

    private static Vote ReadVote(ref BcsReader reader) => new(
        reader.U64(), ReadIndex(ref reader), ReadStep(ref reader), reader.Option(ReadDigest), ReadIndex(ref reader),
        ReadSignature(ref reader));

    private static void WriteCandidate(BcsWriter writer, Candidate block)
    {
        WriteDigest(writer, block.Envelope.Header);
        WriteDigest(writer, block.Envelope.Proposer.Value);
        writer.U32((uint)block.Envelope.Round);
        writer.U64((ulong)block.TimestampMs);
        writer.Bytes(block.Body.Span);
    }

    private static Candidate ReadCandidate(ref BcsReader reader) => new(
        new Envelope(ReadDigest(ref reader), new NodeId(ReadDigest(ref reader)), ReadIndex(ref reader)),
        (long)reader.U64(),
        reader.Bytes().ToArray());

    private static void WritePlace(BcsWriter writer, Message message)
    {
        writer.U64(message.Height);
        writer.U32((uint)message.Round);
    }

    private static void WriteBallot(BcsWriter writer, Message message, Step step, Digest? value)
    {
        WritePlace(writer, message);
        writer.U8((byte)step);
        writer.Option(value, WriteDigest);
    }

    private static Step ReadStep(ref BcsReader reader) => (Step)reader.U8() is var step and (Step.Prevote or Step.Precommit)
        ? step
        : throw new BcsException("A vote is neither a prevote nor a precommit.");

    private static ImmutableArray<int> ReadSigners(ref BcsReader reader)
    {
        byte[] bitmap = reader.Bytes() is { Length: > 0 and <= MaxBitmapBytes } bytes && bytes[^1] != 0
            ? bytes.ToArray()
            : throw new BcsException("A certificate has an invalid list of signers.");
        return [.. Enumerable.Range(0, 8 * bitmap.Length).Where(signer => (bitmap[signer / 8] & (1 << (signer % 8))) != 0)];
    }

    private static byte[] ReadSignature(ref BcsReader reader) => reader.Fixed(BlsSignature.Length).ToArray();

    private static CertifiedProposal? ReadCertified(ref BcsReader reader) =>
        (ReadOptional<Proposal>(ref reader), ReadOptional<QuorumCertificate>(ref reader)) is ({ } proposal, { } certificate)
            ? new CertifiedProposal(proposal, certificate)
            : null;

    private static T? ReadOptional<T>(ref BcsReader reader) where T : Message =>
        reader.Bool() ? Read(ref reader) as T ?? throw new BcsException($"Expected a {typeof(T).Name}.") : null;
}
