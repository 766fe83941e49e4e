using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Epochs;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Releases;
using Walrus.Runtime.Consensus.Monitoring;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.ServiceDefaults;

namespace Walrus.Gateway.LedgerApi;

/// <summary>Routes for operators: the status of the network, and its nodes with their stakes.</summary>
internal sealed class StatusEndpoints(LedgerReads reads, NetworkSurvey survey, ConsensusMonitor consensus, NetworkClock clock)
{
    public void Map(IEndpointRouteBuilder routes)
    {
        reads.Map(routes, "/v1/network/status", (http, _) => AnswerStatusAsync(http));
        reads.Map(routes, "/v1/ledger/nodes", (http, _) => reads.TryAnswerAsync(http, DescribeStaking));
        reads.Map(routes, "/v1/ledger/consensus", (http, _) =>
            reads.FindAsync(http, _ => consensus.Describe(), "ONE_ORDERER", "one operator orders this ledger, not the committee"));
    }

    private async Task AnswerStatusAsync(HttpContext http)
    {
        NetworkStatusBody status = await survey.TakeAsync(http.RequestAborted);
        LedgerReads.SetHeight(http, status.Ledger.Height);
        http.Response.Headers.CacheControl = "no-store";
        await http.RecordAsync(ServerOwner.Sent(http.Request) ? status : status.WithoutReasons());
    }

    private StakingBody DescribeStaking(LedgerMachine machine)
    {
        ulong now = clock.GetUnixMilliseconds(), duration = machine.Genesis.EpochDurationMs;
        EpochStatus status = machine.EpochStatus;
        // The epoch's clock does not start until the shards have moved.
        ulong untilEnd = status.EndMs is { } end ? Until(end) : duration;
        ulong untilSelection = status.VotingEndMs is { } selection ? Until(selection) : duration / 2;
        bool isSelected = machine.NextCommittee is not null;
        Epoch effective = machine.Epoch.Plus(isSelected ? 2u : 1u);
        IEnumerable<StorageNode> nodes = machine.ActiveSet.Select(entry => machine.FindNode(entry.Node)!)
            .UnionBy(machine.Nodes(), static node => node.Id);
        return new StakingBody(
            machine.Epoch.Value, machine.Genesis.Shards, duration, isSelected ? untilEnd + duration / 2 : untilSelection,
            effective.Value, isSelected ? untilEnd + duration : untilEnd, machine.UsedCapacity,
            [.. nodes.Select(node => new RegisteredNodeBody(
                node.Id, node.Name, node.Url, node.Account, node.IsRetired, machine.CurrentCommittee.Find(node.Id)?.Weight ?? 0,
                node.Votes.NodeCapacity, machine.ExpectedBalance(node.Id, effective), machine.ReleaseOf(node).ToString(),
                CommitteeStanding.IsShutOut(machine, node.Id)))],
            machine.IsActive(Feature.OpenNetwork), [.. machine.LaggingMembers().Select(static node => node.Name)],
            [.. machine.MissingRules().Select(feature => DescribeMissing(machine, feature))],
            machine.WeakestEncoding() == EncodingType.Compact, machine.CertifiedCount);

        ulong Until(ulong time) => time - Math.Min(time, now);
    }

    private static MissingRuleBody DescribeMissing(LedgerMachine machine, Feature feature)
    {
        Proposal? open = machine.FindProposal(feature);
        return new MissingRuleBody(
            feature.ToString(),
            [.. machine.LaggingMembers(Release.Introducing(feature)).Select(static node => node.Name)],
            open?.Id,
            [.. open?.NodeVotes.Keys ?? []],
            open is null ? 0 : ProposalTally.Of(machine.State, machine.CurrentCommittee, open).NodesFor);
    }
}
