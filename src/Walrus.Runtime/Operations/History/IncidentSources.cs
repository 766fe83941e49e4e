using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.History;

/// <summary>Describes what is wrong now: the problems of <c>/health</c>, told separately for each node and each disk.</summary>
internal sealed class IncidentSources(
    HealthRegistry registry, ProofBook proofs, Expulsions expulsions, LedgerReplica replica, ProcessIdentity identity, LocalNodes own,
    DiskReport? disks = null)
{
    /// <summary>Returns each problem as an incident that has just begun.</summary>
    public List<IncidentBody> List(ulong nowMs, uint epoch)
    {
        IncidentBody blank = new("", Subject: null, nowMs, EndMs: null, epoch, epoch);
        List<(Problem Problem, string? Node, string Reason, TimeSpan Waited)> problems = registry.ListByNode();
        IEnumerable<IncidentBody> plain =
            from active in problems
            where active.Problem.Kind != Problems.NodeUnproven && !active.Problem.Kind.IsDiskState
            let startMs = nowMs - Math.Min(nowMs, (ulong)active.Waited.TotalMilliseconds)
            select blank with { Problem = active.Problem.Name, Subject = active.Node, StartMs = startMs, Reason = active.Reason };
        bool hasDiskProblem = problems.Exists(static active =>
            active.Problem.Kind == Problems.NodeRebuilding || active.Problem.Kind.IsDiskState);

        // Of several with the same topic and subject, the first counts.
        return [.. ListExpulsions(blank, plain), .. ListProofs(blank), .. plain, .. hasDiskProblem ? ListDisks(blank) : []];
    }

    /// <summary>Adds to a failed proof why it is no longer a problem.</summary>
    public IncidentBody Finish(IncidentBody incident)
    {
        if (incident.GetKind() != Problems.NodeUnproven || incident.Subject is not { } node)
            return incident;
        string outcome = replica.Read(machine =>
            proofs.Find(machine, node) is not null ? "It was then repaired."
            : machine.CurrentCommittee.Members.All(member => machine.FindNode(member.Node)!.Name != node) ? "It then left the committee."
            : machine.CertifiedCount == 0 ? "Then no blob was left to prove."
            : "It then passed a challenge.");
        IncidentStageBody end = new(IncidentStageBody.Ended, incident.EndMs!.Value, incident.LastEpoch, outcome);
        return incident with { Details = $"{incident.Details} {outcome}", Stages = IncidentStageBody.Combine(incident.Stages, [end]) };
    }

    private IEnumerable<IncidentBody> ListDisks(IncidentBody blank) =>
        from disk in disks?.ListDisks() ?? []
        let problem = disk.FindProblem()
        where problem is not null || disk.Rebuild is not null
        select blank with
        {
            Problem = (problem ?? Problems.NodeRebuilding).Name,
            Subject = disk.Name,
            Nodes = disk.Nodes,
            Reason = problem is null ? null : registry.FindReason(problem),
            RebuildMs = problem is null ? blank.StartMs : null,
        };

    /// <summary>Lists expelled nodes at once, although <c>/health</c> waits, so that their failed proofs never seem to be over.</summary>
    private IEnumerable<IncidentBody> ListExpulsions(IncidentBody blank, IEnumerable<IncidentBody> reported) =>
        from expulsion in expulsions.List()
        let idle = reported.FirstOrDefault(incident => incident.GetKind() == Problems.NodeIdle && incident.Subject == expulsion.Name)
        select blank with
        {
            Problem = Problems.NodeIdle.Name,
            Subject = expulsion.Name,
            StartMs = expulsion.StartMs,
            FirstEpoch = expulsion.FirstEpoch,
            Details = expulsion.Details,
            Stages = expulsion.Stages,
            Reason = idle?.Reason,
        };

    /// <summary>Lists failed proofs, also of other operators. A process that runs only nodes leaves those to the gateways.</summary>
    private IEnumerable<IncidentBody> ListProofs(IncidentBody blank) =>
        from failure in replica.MayBeOutdated ? [] : replica.Read(proofs.List)
        where !failure.Proof.IsRepaired && (identity.Roles is not ["node"] || own.All.Any(node => node.Name == failure.Node))
        select blank with
        {
            Problem = Problems.NodeUnproven.Name,
            Subject = failure.Node,
            FirstEpoch = failure.Proof.Epoch,
            Details = failure.Proof.DescribeCause(),
            Stages = [IncidentStageBody.OfFailure(blank.StartMs, failure.Proof.Epoch, failure.Proof.GetCause())],
        };
}
