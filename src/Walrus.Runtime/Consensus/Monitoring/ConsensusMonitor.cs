using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Client.Watching;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Runtime.Consensus.Blocks;
using Walrus.Runtime.Consensus.Voters;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Consensus.Monitoring;

/// <summary>Reports the state of consensus in the status, the metrics and <c>/health</c>. Only the consensus loop updates it.</summary>
internal sealed partial class ConsensusMonitor
{
    private const int KeptBlocks = 100;
    private static readonly TimeSpan Stall = TimeSpan.FromSeconds(10);

    private readonly LedgerReplica _replica;
    private readonly TransactionPool _pool;
    private readonly EvidenceLog _evidence;
    private readonly HealthRegistry _registry;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Counter<long> _proposed, _voted, _failed, _doubleVotes, _rejected;
    private volatile DecidedBlockBody[] _recent = [];
    private volatile Round? _round;
    private long? _waitingSince;

    public ConsensusMonitor(
        LedgerReplica replica, TransactionPool pool, EvidenceLog evidence, HealthRegistry registry,
        NetworkClock clock, IMeterFactory meters,
        ILogger<ConsensusMonitor> logger)
    {
        (_replica, _evidence, _registry, _time, _logger) = (replica, evidence, registry, clock.Underlying, logger);
        _pool = pool;
        Meter meter = meters.Create(WalrusTelemetry.Name);
        _proposed = meter.CreateCounter<long>("walrus.consensus.blocks", "{block}", "Decided blocks, by the member that proposed them.");
        _voted = meter.CreateCounter<long>("walrus.consensus.votes", "{vote}", "Votes in commit certificates, by member.");
        _failed = meter.CreateCounter<long>("walrus.consensus.failed_rounds", "{round}", "Rounds that decided nothing, by their proposer.");
        _doubleVotes = meter.CreateCounter<long>("walrus.consensus.double_votes", "{vote}", "Conflicting votes, by member.");
        _rejected = meter.CreateCounter<long>("walrus.consensus.rejected", "{message}", "Messages that no honest node sends, by sender.");
        meter.CreateObservableGauge("walrus.consensus.round", () => Measure(static round => round.Number), "{round}", "The current round.");
        meter.CreateObservableGauge(
            "walrus.consensus.halting_nodes", () => Measure(static round => FewestToHalt(round.Context.Validators)), "{node}",
            "The fewest nodes that together could halt the ledger.");
        meter.CreateObservableGauge(
            "walrus.consensus.pool_percent", () => Measure(_ => PoolPercent), unit: null, "How full the pool of waiting transactions is.");
    }

    /// <summary>The time since the next block became due.</summary>
    public TimeSpan Waiting => _round?.WaitingSince is { } since ? _time.GetElapsedTime(since) : TimeSpan.Zero;

    private int PoolPercent => (int)(100 * _pool.Fullness);

    /// <summary>Returns the smallest number of nodes whose loss would leave the others without a quorum.</summary>
    public static int FewestToHalt(ValidatorSet validators)
    {
        int left = validators.TotalWeight, nodes = 0;
        foreach (int weight in
            validators.Members.Select(static member => member.Weight).OrderDescending().TakeWhile(_ => left >= validators.Quorum))
            (left, nodes) = (left - weight, nodes + 1);
        return nodes;
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await _evidence.LoadAsync(cancellationToken);
        _registry.Watch(Problems.DoubleVote, () => _replica.Read(DescribeDoubleVotes));
    }

    /// <summary>Returns the consensus status, or null while a single operator orders the ledger.</summary>
    public ConsensusBody? Describe() => _round is not { } round ? null : _replica.Read(machine =>
    {
        (HeightContext context, DecidedBlockBody[] recent) = (round.Context, _recent);
        ConsensusMemberBody[] members =
        [
            .. from member in context.Validators.Members.Index()
               let name = NameOf(machine, member.Item.Id)
               select new ConsensusMemberBody(
                   member.Item.Id.ToObjectId(), name, member.Item.Weight, recent.Count(block => block.Proposer == name),
                   recent.Count(block => block.Voters.Contains(name)), recent.Sum(block => block.FailedProposers.Count(name.Equals)),
                   context.Rotation.Absences.Any(absence => absence.Member == member.Index)),
        ];
        return new ConsensusBody(
            context.Height, round.Number, NameOf(machine, ProposerOf(context, round.Number)), round.IsStalled,
            FewestToHalt(context.Validators),
            members, recent, [.. _evidence.All.Select(evidence => Describe(machine, evidence))], PoolPercent);
    });

    public void RecordRound(HeightBlocks height, IReadOnlyList<Voter> voters, bool hasWork)
    {
        HeightContext context = height.Context;
        int number = voters.Max(static voter => voter.Validator?.Status.Round) ?? 0;
        if (_round?.Context != context || !(hasWork || voters.Any(static voter => voter.Validator?.Status.IsIdle == false)))
            _waitingSince = null;
        else
            _waitingSince ??= _time.GetTimestamp();
        bool isStalled = _waitingSince is { } since && _time.GetElapsedTime(since) > Stall;
        _round = new Round(context, number, isStalled, _waitingSince);
        if (isStalled)
        {
            _replica.Answering.Fail(new TimeoutException(
                $"the committee has not decided block {context.Height}. It needs nodes with {context.Validators.Quorum} of "
                + $"{context.Validators.TotalWeight} shards, and clocks that agree. Reads continue. "
                + "`walrus status` shows which nodes are down."));
        }

        foreach (Voter voter in voters)
            _registry.Report(new Problem(Problems.NotVoting) { Node = voter.Node!.Name }, ExplainSilence(voter, isStalled));
    }

    public void RecordDecided(HeightContext context, Seal seal, BlockHeader header)
    {
        DecidedBlockBody block = _replica.Read(machine => new DecidedBlockBody(
            header.Height, header.TimestampMs, NameOf(machine, seal.Proposer), seal.Commit.Round,
            [.. seal.Commit.Signers.Select(signer => NameOf(machine, context.Validators.Members[signer].Id))],
            [.. Enumerable.Range(0, Math.Min(seal.Round, KeptBlocks)).Select(round => NameOf(machine, ProposerOf(context, round)))]));
        _recent = [block, .. _recent.Take(KeptBlocks - 1)];
        _proposed.Add(1, Tag(block.Proposer));
        Array.ForEach(block.Voters, voter => _voted.Add(1, Tag(voter)));
        Array.ForEach(block.FailedProposers, proposer => _failed.Add(1, Tag(proposer)));
    }

    public void RecordDoubleVote(Output.DoubleVote vote)
    {
        (string name, uint epoch) = _replica.Read(machine => (NameOf(machine, vote.Voter), machine.Epoch.Value));
        _doubleVotes.Add(1, Tag(name));
        _evidence.Add(new Evidence(vote.Voter.ToObjectId(), epoch, vote.First, vote.Second));
    }

    public void RecordRejected(NodeId from, string reason)
    {
        string name = _replica.Read(machine => NameOf(machine, from));
        _rejected.Add(1, Tag(name));
        Log.Rejected(_logger, name, reason);
    }

    private static KeyValuePair<string, object?> Tag(string member) => new("member", member);

    private static string NameOf(LedgerMachine machine, NodeId node) => machine.FindNode(node.ToObjectId())?.Name ?? $"{node.ToObjectId()}";

    private static NodeId ProposerOf(HeightContext context, int round) => context.Validators.Members[context.Rotation.ProposerOf(round)].Id;

    private static DoubleVoteBody Describe(LedgerMachine machine, Evidence evidence) => new(
        evidence.Node, NameOf(machine, evidence.Node.ToNodeId()), evidence.Epoch, evidence.First.Height, evidence.First.Round,
        evidence.First.Step == Step.Prevote ? "prevote" : "precommit",
        [.. new[] { evidence.First, evidence.Second }.Select(static vote => Convert.ToHexStringLower(MessageFormat.ToBytes(vote)))]);

    private static string? ExplainSilence(Voter voter, bool isStalled)
    {
        string name = voter.Node!.Name;
        if (voter.DiskFailure is { } failure)
            return $"Node {name} does not vote, because it cannot sync its signing record: {failure} Check the disk of the data folder.";
        if (voter is not { IsMember: true, AwaitsLedger: false, Validator.Status.HasLostRecord: true })
            return null;
        return isStalled
            ? $"Node {name} has no signing record, and the ledger may be unable to continue without its vote. Make sure that no other "
                + $"process uses its key, then run: walrus operator allow-voting --keys DIR --name {name}"
            : $"Node {name} has no signing record. It votes again after the first block that is dated a minute after its start.";
    }

    private string? DescribeDoubleVotes(LedgerMachine machine)
    {
        string[] names = [.. from evidence in _evidence.All
                             where evidence.Epoch + 1 >= machine.Epoch.Value
                             select NameOf(machine, evidence.Node.ToNodeId()).AsName()];
        return names.Length == 0
            ? null
            : $"{string.Join(", ", names)} voted twice in one round. Two processes share a key, or the node is faulty. "
                + "GET /v1/ledger/consensus has the evidence.";
    }

    private IEnumerable<Measurement<int>> Measure(Func<Round, int> read) => _round is { } round ? [new(read(round))] : [];

    private sealed record Round(HeightContext Context, int Number, bool IsStalled, long? WaitingSince);

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Information, "Node {Node} sent an invalid consensus message, and is ignored for a second. {Reason}")]
        public static partial void Rejected(ILogger logger, string node, string reason);
    }
}
