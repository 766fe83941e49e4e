using System.Globalization;
using System.Numerics;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Support;

/// <summary>The behavior of a simulated node.</summary>
/// <param name="Lacking">The fraction of the blobs that the node has discarded.</param>
/// <param name="IsSilent">Whether the node does not participate at all.</param>
/// <param name="DisputesAll">Whether the node disputes the answers of all other nodes.</param>
internal sealed record SimulatedNode(double Lacking = 0, bool IsSilent = false, bool DisputesAll = false)
{
    public bool IsHonest => Lacking == 0 && !IsSilent && !DisputesAll;
}

/// <summary>
/// Counts how often a node with missing data was challenged and passed, and how often the protocol predicts that it passes.
/// </summary>
internal sealed record PassTally(int Challenges, int Passed, double Expected, double Variance)
{
    /// <summary>The difference between the actual and the predicted passes, in standard deviations.</summary>
    public double Deviation => Variance == 0 ? 0 : Math.Abs(Passed - Expected) / Math.Sqrt(Variance);

    public PassTally With(double probability, bool passed) =>
        new(Challenges + 1, Passed + (passed ? 1 : 0), Expected + probability, Variance + probability * (1 - probability));
}

/// <summary>
/// Simulates epochs of storage challenges with the real ledger rules, clock skews of up to σ, and occasional outages of honest nodes. No
/// node is offline in all rounds of an epoch, and offline and silent nodes together never hold more than f shards.
/// </summary>
internal sealed class ChallengeSimulation(int seed, SimulatedNode[] nodes, ushort shards, int blobs, uint epochsAhead)
{
    private readonly ChallengeBench _bench = Stored(seed, nodes.Length, shards, blobs, epochsAhead);
    private readonly Random _random = new(seed);
    private readonly SortedDictionary<ObjectId, PassTally> _passes = [];

    /// <summary>The number of epochs that honest nodes spent in the committee, summed over the nodes.</summary>
    public int HonestEpochs { get; private set; }

    /// <summary>The number of those epochs in which an honest node had an unproven shard.</summary>
    public int Unpaid { get; private set; }

    public LedgerMachine Machine => _bench.Machine;

    public PassTally PassesOf(int node) => _passes.GetValueOrDefault(_bench.Ledger.NodeId(node)) ?? new PassTally(0, 0, 0, 0);

    public void RunEpoch()
    {
        HashSet<ObjectId>[] away = Outages();
        for (int round = 0; round < ChallengeSchedule.MostRounds; round++)
        {
            _bench.PauseFor(round);
            if (_bench.Machine.RunningRound is not null)
                Hold(round, away[round]);
        }

        Compare();
        Rejoin();
        Count(_bench.Settle()!);
    }

    private static ChallengeBench Stored(int seed, int nodes, ushort shards, int blobs, uint epochsAhead)
    {
        ChallengeBench bench = new(nodes, shards, epochsAhead, secret: (ulong)seed + 1);
        bench.Store(blobs);
        return bench;
    }

    /// <summary>Chooses the offline nodes for each round. Every node that is not silent is online in one randomly chosen round.</summary>
    private HashSet<ObjectId>[] Outages()
    {
        Committee committee = _bench.Committee;
        Dictionary<ObjectId, int> present =
            committee.Members.ToDictionary(static member => member.Node, _ => _random.Next(ChallengeSchedule.MostRounds));
        return [.. Enumerable.Range(0, ChallengeSchedule.MostRounds).Select(round =>
        {
            HashSet<ObjectId> away =
                [.. committee.Members.Where(member => Kind(member.Node).IsSilent).Select(static member => member.Node)];
            int left = ShardWeights.MaxFaulty(committee.Weight) - away.Sum(node => committee.Find(node)!.Weight);
            CommitteeMember[] drawn = [.. committee.Members];
            _random.Shuffle(drawn);
            foreach (CommitteeMember member in drawn.Where(
                member => present[member.Node] != round && _random.Next(3) == 0 && !away.Contains(member.Node)))
            {
                if (member.Weight <= left && away.Add(member.Node))
                    left -= member.Weight;
            }

            return away;
        })];
    }

    private void Hold(int round, HashSet<ObjectId> away)
    {
        ulong reveal = _bench.Schedule.RevealMs(round);
        // Each node reveals its nonce when its own clock reaches the reveal time.
        (ulong AtMs, ObjectId Node)[] present = [.. _bench.Committee.Members.Where(member => !away.Contains(member.Node))
            .Select(member => (reveal - ChallengeBench.SkewMs + (ulong)_random.Next(2 * (int)ChallengeBench.SkewMs + 1), member.Node))
            .Order()];
        foreach ((ulong at, ObjectId node) in present)
        {
            _bench.Ledger.NowMs = Math.Max(_bench.Ledger.NowMs, at);
            _bench.Ok(node, _bench.Nonce(node, round));
            if (_bench.Machine.RunningRound!.Opening is null && HasQuorum())
                _bench.Ledger.Ok(_bench.Ledger.Treasury, _bench.Opening(round));
        }

        foreach (ObjectId node in present.Select(static item => item.Node)
            .Where(node => !_bench.Machine.Challenge.Answered.ContainsKey(node)).ToList())
        {
            _bench.Ledger.NowMs += (ulong)_random.Next(300);
            _bench.Ok(node, _bench.Answers(node, round));
        }

        while (_bench.Machine.RunningRound is not null)
            _bench.MoveTo(_bench.Ledger.NowMs + 1000);
    }

    private bool HasQuorum() => ShardWeights.IsQuorum(
        _bench.Machine.RunningRound!.Nonces.Keys.Sum(node => _bench.Committee.Find(node)!.Weight), _bench.Committee.Weight);

    /// <summary>Submits the disputes. Honest nodes dispute wrong answers, and liars dispute all answers.</summary>
    private void Compare()
    {
        ObjectId[] wrong = [.. _bench.Machine.Challenge.Answered.Where(answered => LacksOne(answered.Key, answered.Value))
            .Select(static answered => answered.Key)];
        foreach (CommitteeMember member in _bench.Committee.Members.Where(member => !Kind(member.Node).IsSilent))
        {
            IEnumerable<ObjectId> disputed = Kind(member.Node).DisputesAll ? _bench.Machine.Challenge.Answered.Keys : wrong;
            DisputeAnswers dispute = _bench.Dispute(member.Node, disputed.Where(node => node != member.Node));
            if (!dispute.Shards.IsEmpty)
                _bench.Ok(member.Node, dispute);
        }
    }

    /// <summary>Lets the nodes that were skipped in the selection rejoin the active set.</summary>
    private void Rejoin()
    {
        foreach (ObjectId node in Enumerable.Range(0, nodes.Length).Select(_bench.Ledger.NodeId)
            .Where(node => _bench.Machine.StakeOf(node) == 0))
            _bench.Ok(node, new TryJoinActiveSet(node));
    }

    private bool LacksOne(ObjectId node, int round)
    {
        if (Kind(node).Lacking == 0)
            return false;
        BlobId[] lacking = [.. _bench.Machine.CertifiedBlobs(null, blobs).Where(blob => Lacks(node, blob))];
        bool caught = _bench.Machine.ChallengedBlobs(round)!.Intersect(lacking).Any();
        double probability = Math.Pow(1 - PartBefore(lacking, blobs), _bench.Machine.Challenge.FindRound(round)!.Opening!.Windows);
        _passes[node] = (_passes.GetValueOrDefault(node) ?? new PassTally(0, 0, 0, 0)).With(probability, !caught);
        return caught;
    }

    private bool Lacks(ObjectId node, BlobId blob) =>
        Blake2b256.Hash([.. node.Bytes.ToArray(), .. blob.Bytes.ToArray()]).ModuloBigEndian(10_000) < Kind(node).Lacking * 10_000;

    /// <summary>Returns the probability that a window with a random start contains at least one of the given blobs.</summary>
    private static double PartBefore(BlobId[] ascending, int eligible)
    {
        double length = 1.0 / eligible;
        double[] places = [.. ascending.Select(
            static blob => (double)new BigInteger(blob.Bytes.ToArray(), isUnsigned: true, isBigEndian: true) / Math.Pow(2, 256))];
        double part = 0;
        for (int i = 0; i < places.Length; i++)
            part += Math.Min(length, i == 0 ? places[0] + 1 - places[^1] : places[i] - places[i - 1]);
        return part;
    }

    private void Count(ChallengeSettled settled)
    {
        foreach (ChallengeOutcome member in settled.Members.Where(member => Kind(member.Node).IsHonest))
        {
            HonestEpochs++;
            Unpaid += settled.Applied && member.Unproven.IsEmpty ? 0 : 1;
        }
    }

    private SimulatedNode Kind(ObjectId node) =>
        nodes[int.Parse(_bench.Machine.FindNode(node)!.Name.AsSpan("node-".Length), CultureInfo.InvariantCulture)];
}
