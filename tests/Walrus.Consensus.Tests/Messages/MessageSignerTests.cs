using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;
using Walrus.Consensus.Tests.Exploration;

namespace Walrus.Consensus.Tests.Messages;

/// <summary>
/// Checks the exact bytes that are signed, which must not change between releases. The expected envelope hash was computed with Python's
/// hashlib.
/// </summary>
public sealed class MessageSignerTests
{
    private const string EnvelopeHash = "c66e2ee678a295f32ea5a788e96c8294d954a5061abd96dc2feeeb75db0fca68";

    private static readonly string Prefix = "0a0003" + "07000000" + new string('a', 64) + "0201000000000000" + "05000000";

    private static readonly Envelope Envelope =
        new(Digest.Read([.. Enumerable.Range(0, 32).Select(static i => (byte)i)]), new NodeId(Filled(0xbb)), 2);

    private readonly MessageSigner _signer = new(new Echo(), Filled(0xaa), new ValidatorSet(7, [new Member(default, 1)]), height: 258);

    [Fact]
    public void A_vote_signature_covers_the_network_height_round_step_and_envelope()
    {
        Assert.Equal(Prefix + "0100", Hex(_signer.SignVote(5, Step.Prevote, null, 0).Signature));
        Assert.Equal(Prefix + "0201" + EnvelopeHash, Hex(_signer.SignVote(5, Step.Precommit, Envelope.Hash, 0).Signature));
    }

    [Fact]
    public void A_proposal_signature_also_covers_the_valid_round()
    {
        (Candidate block, QuorumCertificate prevotes) = (new(Envelope, 0, default), new(258, 3, Step.Prevote, Envelope.Hash, [0], []));
        Assert.Equal(Prefix + "0001" + EnvelopeHash + "ffffffff", Hex(_signer.SignProposal(5, block, null).Signature));
        Assert.Equal(Prefix + "0001" + EnvelopeHash + "03000000", Hex(_signer.SignProposal(5, block, prevotes).Signature));
    }

    private static string Hex(byte[] bytes) => Convert.ToHexStringLower(bytes);

    private static Digest Filled(byte value) => Digest.Read([.. Enumerable.Repeat(value, Digest.Length)]);

    /// <summary>A scheme whose signature is the message itself.</summary>
    private sealed class Echo : ISignatureScheme
    {
        public byte[] Sign(ReadOnlySpan<byte> message) => message.ToArray();

        public bool Verify(ValidatorSet validators, ReadOnlySpan<int> signers, ReadOnlySpan<byte> message, byte[] signature) =>
            message.SequenceEqual(signature);

        public byte[]? Aggregate(IReadOnlyList<byte[]> signatures) => signatures[0];
    }
}
