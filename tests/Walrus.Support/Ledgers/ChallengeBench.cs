using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;

namespace Walrus.Support.Ledgers;

/// <summary>A ledger whose epochs are long enough for storage challenges. The test controls each node's actions in a challenge.</summary>
internal sealed class ChallengeBench
{
    public const ulong SkewMs = 10;

    private const ulong EpochMs = 3_600_000;

    private readonly ChallengeChain _chain;

    public ChallengeBench(
        int nodes = 4, ushort shards = 13, uint epochsAhead = 53, ulong secret = 7, params IEnumerable<GenesisParameter> parameters)
    {
        _chain = new ChallengeChain(Make.Bytes(secret), epochs: 1200);
        Genesis genesis = Make.Genesis(nodes, shards, EpochMs, capacity: 1_000_000_000_000);
        Ledger = new TestLedger(genesis with
        {
            MaxEpochsAhead = epochsAhead,
            ChallengeChainEnd = _chain.End,
            Parameters = [.. parameters
                .Append(new GenesisParameter(GovernedParameter.ChallengeSkewMillis, SkewMs))
                .Append(new GenesisParameter(GovernedParameter.ChallengeRounds, 3))
                .OrderBy(static set => set.Parameter)],
        });
    }

    /// <summary>Creates a bench from any genesis that enables challenges.</summary>
    public ChallengeBench(Genesis genesis)
    {
        _chain = new ChallengeChain(Make.Bytes(7), epochs: 1200);
        Ledger = new TestLedger(genesis with { ChallengeChainEnd = _chain.End });
    }

    public TestLedger Ledger { get; }

    public LedgerMachine Machine => Ledger.Machine;

    public ChallengeSchedule Schedule => Machine.ChallengeSchedule!;

    public Committee Committee => Machine.CurrentCommittee;

    /// <summary>Stores blobs for the maximum number of epochs.</summary>
    public void Store(int blobs)
    {
        for (int i = 0; i < blobs; i++)
            Ledger.Certify(
                Ledger.Developer, Ledger.Register(Ledger.Developer, (ulong)i + 1, deletable: true, Machine.Genesis.MaxEpochsAhead));
    }

    /// <summary>Advances the clock to the start of a round's pause.</summary>
    public void PauseFor(int round)
    {
        if (Machine.NextCommittee is null)
            Ledger.EndVoting();
        MoveTo(Schedule.PauseMs(round));
    }

    /// <summary>Advances the clock and produces an empty block.</summary>
    public void MoveTo(ulong timeMs)
    {
        Ledger.NowMs = Math.Max(Ledger.NowMs, timeMs);
        Ledger.Produce();
    }

    public RevealNonce Nonce(ObjectId node, int round) => new(node, Machine.Epoch, (byte)round, FakeBls.Sign(
        [Committee.Find(node)!.Key],
        new ProtocolMessage(Machine.Epoch, new ChallengeNonceMessage(Machine.Network.Bytes, (byte)round)).ToBytes()));

    public OpenChallenge Opening(int round) => new(Machine.Epoch, (byte)round, _chain.Preimage(Machine.Epoch, round)!.Value);

    /// <summary>Creates arbitrary commitments for all shards of a node. Only nodes check their values; the ledger does not.</summary>
    public CommitAnswers Answers(ObjectId node, int round) => new(
        node, Machine.Epoch, (byte)round,
        [.. Committee.Find(node)!.Shards.Order().Select(shard => new ShardCommitment(shard, Make.Bytes(shard.Value)))]);

    public DisputeAnswers Dispute(ObjectId node, params IEnumerable<ObjectId> others) => new(
        node, Machine.Epoch,
        [.. others.SelectMany(other => Committee.Find(other)!.Shards).Where(Machine.Challenge.Commitments.ContainsKey).Order()]);

    public TransactionEffects Ok(ObjectId node, Command command) => Ledger.Ok(AccountOf(node), command);

    public void Aborts(string reason, ObjectId node, Command command) => Ledger.Aborts(reason, AccountOf(node), command);

    /// <summary>Runs a round in which the specified members (by default, all) reveal their nonces and commit to their answers.</summary>
    public void Hold(int round, params IReadOnlyList<ObjectId> nodes)
    {
        PauseFor(round);
        IReadOnlyList<ObjectId> present = nodes.Count > 0 ? nodes : [.. Committee.Members.Select(static member => member.Node)];
        foreach (ObjectId node in present)
            Ok(node, Nonce(node, round));
        Ledger.Ok(Ledger.Treasury, Opening(round));
        foreach (ObjectId node in present.Where(node => !Machine.Challenge.Answered.ContainsKey(node)))
            Ok(node, Answers(node, round));
        while (Machine.RunningRound is not null)
            MoveTo(Ledger.NowMs + 1000);
    }

    /// <summary>Ends the epoch and returns the result of its challenge.</summary>
    public ChallengeSettled? Settle() => End().OfType<ChallengeSettled>().SingleOrDefault();

    /// <summary>Ends the epoch and returns the events that this produced.</summary>
    public ImmutableArray<EventBody> End()
    {
        ulong position = Machine.NextEventPosition;
        Ledger.NextEpoch();
        return [.. Machine.Events(position, int.MaxValue).Select(static item => item.Body)];
    }

    private Ed25519Account AccountOf(ObjectId node)
    {
        Address account = Machine.FindNode(node)!.Account;
        return Ledger.NodeAccounts.Single(known => known.Address == account);
    }
}
