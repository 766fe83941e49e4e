using Walrus.Consensus.Messages;

namespace Walrus.Consensus.Tests.Simulation;

/// <summary>Computes message sizes, assuming fixed-width fields, BLS signatures and signer bitmaps. Framing is not counted.</summary>
internal static class Traffic
{
    private const int Head = 1 + 8 + 4, Signature = 96, Envelope = 32 + 32 + 4;

    public static void Count(SimulatedNode from, SimulatedNode to, Message[] messages, int members)
    {
        int bytes = messages.Sum(message => SizeOf(message, members));
        from.BytesSent += bytes;
        to.BytesReceived += bytes;
    }

    private static int SizeOf(Message? message, int members) => message switch
    {
        null => 0,
        Proposal proposal => Head + SizeOf(proposal.Block) + 1 + SizeOf(proposal.Prevotes, members) + Signature,
        Vote vote => Head + 1 + SizeOf(vote.Value) + 2 + Signature,
        QuorumCertificate certificate => Head + 1 + SizeOf(certificate.Value) + 1 + ((members + 7) / 8) + Signature,
        VoteSet set => Head + 2 + set.Votes.Sum(vote => SizeOf(vote, members)),
        Decision decision => 1 + SizeOf(decision.Block) + SizeOf(decision.Commit, members),
        _ => Head,
    };

    private static int SizeOf(Candidate block) => Envelope + 8 + 4 + block.Body.Length;

    private static int SizeOf(Digest? value) => value is null ? 1 : 1 + Digest.Length;
}
