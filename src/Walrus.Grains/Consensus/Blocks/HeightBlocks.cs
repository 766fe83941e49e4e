using Walrus.Consensus;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Grains.Ledger;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Transactions;

namespace Walrus.Grains.Consensus;

/// <summary>
/// One height, as all nodes of this process share it: its context, and the blocks that are built and proposed for it.
/// Blocks are executed on a layer above the replica's state, which is then dropped. Only the journal changes the replica.
/// </summary>
internal sealed class HeightBlocks(
    HeightContext context, CertifyingCommittee keys, bool duringChallenge, LedgerReplica replica, TransactionPool pool,
    CertificateChecks certificates)
{
    // By then, a step that its member sent to everyone has reached an honest proposer too.
    private static readonly TimeSpan FairWait = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<Digest, (ReadOnlyMemory<byte> Body, Block Block)> _valid = [];

    public HeightContext Context => context;

    public CertifyingCommittee Keys => keys;

    /// <summary>Whether the replica has this height already, from another process of this operator.</summary>
    public bool IsOver => replica.Read(machine => machine.Head.Height >= context.Height);

    /// <summary>Returns null if the height is over.</summary>
    public Input.BlockBuilt? Build(Output.BuildBlock request)
    {
        List<SignedTransaction> transactions = pool.SelectBlock();
        if (replica.Read(machine => Execute(machine, transactions, (ulong)request.TimestampMs)) is not { } block)
            return null;
        (Digest header, byte[] body) = (block.Header.ComputeHash().ToDigest(), BcsFormat.ToBytes(block));
        _valid[header] = (body, block);
        return new Input.BlockBuilt(request, header, body);
    }

    public bool IsValid(Candidate candidate)
    {
        if (_valid.TryGetValue(candidate.Envelope.Header, out var known) && known.Body.Span.SequenceEqual(candidate.Body.Span))
            return known.Block.Header.TimestampMs == (ulong)candidate.TimestampMs;
        if (Decode(candidate) is not { } block)
            return false;

        // Signatures are most of the work, and the replica's readers should not wait for them.
        foreach (SignedTransaction signed in block.Transactions)
        {
            pool.Recognize(signed);
            if (!signed.HasValidSignature)
                return false;
            certificates.CheckAhead(signed);
        }

        Block? executed = replica.Read(machine => Execute(machine, block.Transactions, block.Header.TimestampMs));
        if (executed?.Header != block.Header || executed.Transactions.Length != block.Transactions.Length)
            return false;
        _valid[candidate.Envelope.Header] = (candidate.Body, block);
        return true;
    }

    /// <summary>
    /// During a challenge, a block must not omit a member's step: that could cost the member its reward.
    /// The rule ends once an honest member must have had a round, so a member that shows each node another step cannot stall the ledger.
    /// </summary>
    public bool IsFair(Candidate candidate)
    {
        if (!duringChallenge || WeightOfRoundsBefore(candidate.Envelope.Round) > context.Validators.MaxFaulty)
            return true;
        IEnumerable<TransactionDigest> included =
            _valid[candidate.Envelope.Header].Block.Transactions.Select(static signed => signed.Digest);
        return !pool.FindChallengeSteps(FairWait).Except(included).Any();
    }

    /// <summary>The journal's entry for the decision of this height.</summary>
    public (Seal Seal, byte[] Entry) Record(Decision decision)
    {
        Candidate block = decision.Block;
        Seal seal = Seal.Of(decision, context.Rotation.After(block.Envelope, block.TimestampMs, duringChallenge));
        Block decoded = _valid.TryGetValue(block.Envelope.Header, out var known)
            ? known.Block
            : BcsFormat.FromBytes<Block>(block.Body.Span);
        return (seal, BcsFormat.ToBytes<JournalEntry>(new JournalEntry.Appended(decoded) { Seal = BcsFormat.ToBytes(seal) }));
    }

    private static Block? Decode(Candidate candidate)
    {
        try
        {
            return candidate.Body.Length <= ConsensusLimits.BlockBytes
                && BcsFormat.FromBytes<Block>(candidate.Body.Span) is var block
                && block.Header.ComputeHash().ToDigest() == candidate.Envelope.Header
                && block.Header.TimestampMs == (ulong)candidate.TimestampMs
                    ? block
                    : null;
        }
        catch (ProtocolException)
        {
            return null;
        }
    }

    private Block? Execute(LedgerMachine machine, IReadOnlyList<SignedTransaction> transactions, ulong timestampMs) =>
        machine.Head.Height + 1 == context.Height ? machine.Prepare(transactions, timestampMs).Produced.Block : null;

    private int WeightOfRoundsBefore(int round) => Enumerable.Range(0, Math.Min(round, context.Validators.Count))
        .Sum(earlier => context.Validators.Members[context.Rotation.ProposerOf(earlier)].Weight);
}
