using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Consensus.Peers;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Consensus.Blocks;

/// <summary>
/// Holds the state of one height, which all nodes in this process share: its context and the blocks that are built or proposed for it.
/// Blocks are executed on a temporary layer over the replica's state, so only the journal changes the replica. This class is thread-safe.
/// </summary>
internal sealed class HeightBlocks(
    HeightContext context, CertifyingCommittee keys, bool duringChallenge, LedgerReplica replica, TransactionPool pool,
    TimeProvider time)
{
    // A challenge step that a member broadcast is assumed to have reached every honest proposer after this time.
    private static readonly TimeSpan FairWait = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<Digest, ValidBlock> _valid = [];
    private readonly ConditionalWeakTable<Candidate, Candidate> _invalid = [];

    public HeightContext Context => context;

    public CertifyingCommittee Keys => keys;

    /// <summary>Whether the replica already has this height, which another process of this operator may have appended.</summary>
    public bool IsOver => replica.Read(machine => machine.Head.Height >= context.Height);

    /// <summary>Builds a block to propose. Returns null if the height has already been decided.</summary>
    public Input.BlockBuilt? Build(Output.BuildBlock request)
    {
        // Build smaller blocks while fees are elevated. The price already limits throughput then, and small blocks delay other transactions
        // less.
        bool isSmall = !duringChallenge && replica.Read(static machine => machine.Fees.IsAboveFloor);
        List<SignedTransaction> transactions =
            pool.SelectBlock(ConsensusLimits.TransactionBytes, isSmall ? BlockBudget.PaidUnits / 8 : BlockBudget.PaidUnits);
        if (Execute(machine => machine.Prepare(transactions, (ulong)request.TimestampMs))?.Block is not { } block)
            return null;
        Digest header = block.Header.ComputeHash().ToDigest();
        byte[] body = BcsFormat.ToBytes(block);
        _valid[header] = new ValidBlock(body, block, OmitsStep: false);
        return new Input.BlockBuilt(request, header, body);
    }

    public bool IsExecuted(Candidate candidate) => FindValid(candidate) is not null || _invalid.TryGetValue(candidate, out _);

    /// <summary>Returns whether the block is valid, executing it first if necessary.</summary>
    public bool IsValid(Candidate candidate)
    {
        if (IsExecuted(candidate))
            return FindValid(candidate) is not null;
        List<SignedTransaction[]> dueSteps = duringChallenge ? FindDueSteps() : [];
        if (Decode(candidate) is not { } block || !GivesItsHeader(block))
        {
            _invalid.AddOrUpdate(candidate, candidate);
            return false;
        }

        _valid[candidate.Envelope.Header] = new ValidBlock(candidate.Body, block, OmitsStep(block, dueSteps));
        return true;
    }

    /// <summary>
    /// Returns false if a block omits a member's challenge step, which could cost the member its reward. To avoid stalling the ledger, this
    /// check is skipped after enough rounds that at least one proposer must have been honest.
    /// </summary>
    public bool IsFair(Candidate candidate) =>
        !_valid[candidate.Envelope.Header].OmitsStep || WeightOfRoundsBefore(candidate.Envelope.Round) > context.Validators.MaxFaulty;

    /// <summary>Creates the journal entry for this height's decision.</summary>
    public (Seal Seal, byte[] Entry) Record(Decision decision)
    {
        Candidate block = decision.Block;
        Seal seal = Seal.Of(decision, context.Rotation.After(block.Envelope, block.TimestampMs, duringChallenge));
        Block decoded = FindValid(block)?.Block ?? BcsFormat.FromBytes<Block>(block.Body.Span);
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

    private ValidBlock? FindValid(Candidate candidate) =>
        _valid.TryGetValue(candidate.Envelope.Header, out ValidBlock? known)
        && known.Block.Header.TimestampMs == (ulong)candidate.TimestampMs
        && known.Body.Span.SequenceEqual(candidate.Body.Span)
            ? known
            : null;

    private bool GivesItsHeader(Block block)
    {
        foreach (SignedTransaction signed in block.Transactions)
            pool.Recognize(signed);
        Block? executed = Execute(machine => machine.PrepareClaimed(block))?.Block;
        return executed?.Header == block.Header && executed.Transactions.Length == block.Transactions.Length;
    }

    /// <summary>Returns each member's transactions, up to its first challenge step that has been in the pool long enough.</summary>
    private List<SignedTransaction[]> FindDueSteps() => pool.Read<List<SignedTransaction[]>>(accounts =>
        [.. from ready in accounts
            let step = ready.FirstOrDefault(entry => entry.IsChallengeStep && time.GetElapsedTime(entry.Arrived) >= FairWait)
            where step is not null
            select ready.TakeWhile(entry => entry.Nonce <= step.Nonce).Select(static entry => entry.Signed).ToArray()]);

    /// <summary>
    /// Returns whether the block omits a due challenge step that would still succeed after it. Any transaction with the same nonce makes
    /// the step fail, so a member gains nothing by sending each node a different or forged step.
    /// </summary>
    private bool OmitsStep(Block block, List<SignedTransaction[]> dueSteps)
    {
        HashSet<(Address, ulong)> included = [.. block.Transactions.Select(PlaceOf)];
        SignedTransaction[][] omitted = [.. dueSteps.Where(queue => !included.Contains(PlaceOf(queue[^1])))];
        if (omitted.Length == 0)
            return false;
        HashSet<TransactionDigest> steps = [.. omitted.Select(static queue => queue[^1].Digest)];
        SignedTransaction[] all = [.. block.Transactions, .. omitted.SelectMany(static queue => queue)];
        ProducedBlock? longer = Execute(machine => machine.Prepare(all, block.Header.TimestampMs));
        return longer?.Outcomes.Any(outcome => steps.Contains(outcome.Digest) && outcome.Effects is { Status.IsOk: true }) == true;

        static (Address, ulong) PlaceOf(SignedTransaction signed) => (signed.Transaction.Sender, signed.Transaction.Nonce);
    }

    /// <summary>Executes a block. Returns null if the height has already been decided, or if the block requires a later release.</summary>
    private ProducedBlock? Execute(Func<LedgerMachine, PreparedBlock> prepare)
    {
        try
        {
            return replica.Execute(machine => machine.Head.Height + 1 == context.Height ? prepare(machine).Produced : null);
        }
        catch (UpgradeRequiredException exception)
        {
            replica.RecordUpgrade(exception);
            return null;
        }
    }

    private int WeightOfRoundsBefore(int round) => Enumerable.Range(0, Math.Min(round, context.Validators.Count))
        .Sum(earlier => context.Validators.Members[context.Rotation.ProposerOf(earlier)].Weight);

    private sealed record ValidBlock(ReadOnlyMemory<byte> Body, Block Block, bool OmitsStep);
}
