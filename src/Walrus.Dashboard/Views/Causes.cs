using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Dashboard.Watching;

namespace Walrus.Dashboard.Views;

/// <summary>A failed disk or node, with everything that follows from it.</summary>
internal sealed record Cause(Level Level, string Headline, string[] Consequences, string Remedy)
{
    /// <summary>The disk's position in the status, where a viewer who may see more finds its folder. Null for a node.</summary>
    public int? Disk { get; init; }

    public string? Link { get; init; }

    public string? Details { get; init; }
}

/// <summary>Sorts the overview's alerts by cause, so that one failure raises one alert.</summary>
/// <param name="Notices">The notices that no cause explains.</param>
/// <param name="Outlook">The outlook's alerts that no cause explains.</param>
internal sealed record Causes(Cause[] All, Notice[] Notices, OutlookBody[] Outlook)
{
    // Further nodes get a line each, so that a large outage does not fill the page.
    private const int MaxNodes = 3;

    private const int MaxNames = 8;

    public static Causes Of(NetworkView view)
    {
        List<Notice> left = [.. view.Notices];
        List<Cause> causes = [];
        foreach ((int index, (string trouble, DiskBody disk)) in view.Moment.TroubledDisks.Index())
        {
            left.RemoveAll(notice => notice.Text == $"{trouble}.");
            string[] effects = [.. view.Nodes.Where(node => disk.Nodes.Contains(node.Name)).SelectMany(node => Take(left, node))];
            string[] general = TakeEffectsOfDisks(left);
            causes.Add(new Cause(Views.Notices.LevelOf(disk), trouble, [.. effects, .. general], disk.DescribeRemedy()) { Disk = index });
        }

        causes.AddRange(Group(view, left));
        causes.AddRange(view.Nodes.Select(node => OfNode(view.Moment, node, left)).OfType<Cause>().Take(MaxNodes));
        OutlookBody[] outlook = OutlookView.ListAlerts(view.Moment);
        return new Causes([.. causes], [.. left], causes is [] ? outlook : Array.FindAll(outlook, static entry => !IsExplained(entry)));
    }

    // The page's headline already says that redundancy is low.
    private static bool IsExplained(OutlookBody entry) => entry is { Kind: OutlookBody.Redundancy, Level: not OutlookBody.Critical };

    /// <summary>Returns one cause for each state in which several members are, such as being down.</summary>
    private static IEnumerable<Cause> Group(NetworkView view, List<Notice> left) =>
        from node in view.Nodes
        where node is { Shards: > 0, Sign: { Answers: false } or { Problems: [_, ..] } }
            && left.Exists(notice => notice.Link == Views.Notices.LinkOf(node.Id))
        group node by node.State into same
        where same.Count() > 1
        select OfNodes(view.Moment, [.. same], left);

    private static Cause OfNodes(NetworkMoment moment, NodeView[] nodes, List<Notice> left)
    {
        left.RemoveAll(notice => nodes.Any(node => notice.Link == Views.Notices.LinkOf(node.Id)));
        int unproven = nodes.Count(node => moment.FindFailedProof(node.Id) is { IsRepaired: false });
        int leaving = nodes.Count(static node => node.Standing is { IsAtFault: true, IsKept: false });
        string?[] effects =
        [
            unproven == 0 ? null : $"{unproven} of them failed their storage proof.",
            leaving == 0 ? null : $"{leaving} of them will lose their shards.",
        ];
        bool areDown = nodes[0].Sign is { Answers: false };
        string state = areDown ? "are down" : $"count as failed ({nodes[0].State})";
        string headline = $"{nodes.Length} nodes {state}, with {Words.Count(nodes.Sum(static node => node.Shards), "shard")}";
        string remedy = areDown ? "Start them. Their logs say why they have stopped." : "Repair them. Their logs say what is wrong.";
        return new Cause(Level.Warning, headline, [.. effects.OfType<string>()], remedy)
        {
            Link = "nodes",
            Details = $"They are {Words.List([.. nodes.Select(static node => node.Name)], MaxNames)}.",
        };
    }

    private static Cause? OfNode(NetworkMoment moment, NodeView node, List<Notice> left)
    {
        FailedProofBody? proof = moment.FindFailedProof(node.Id) is { IsRepaired: false } failed ? failed : null;
        string? remedy = node is { Shards: > 0, Sign.Answers: false } ? node.Advice ?? "Start it. Its log says why it has stopped."
            : proof is not null ? moment.AdviseOnProof(node.Id)
            : node.Standing is { IsAtFault: true } ? node.Advice
            : null;
        return remedy is not null && Take(left, node) is [var first, .. var others]
            ? new Cause(Level.Warning, first.TrimEnd('.'), others, remedy)
            {
                Link = Views.Notices.LinkOf(node.Id),
                Details = node.Sign is { Answers: true } ? proof?.DescribeCause() : null,
            }
            : null;
    }

    /// <summary>Removes the notices about a node, and returns their texts.</summary>
    private static string[] Take(List<Notice> notices, NodeView node)
    {
        List<Notice> own = notices.FindAll(notice => notice.Link == Views.Notices.LinkOf(node.Id));
        notices.RemoveAll(own.Contains);
        return [.. own.Select(static notice => notice.Text)];
    }

    /// <summary>Removes the notices about problems that any troubled disk explains, and returns their titles.</summary>
    private static string[] TakeEffectsOfDisks(List<Notice> notices) =>
    [
        .. from kind in Problems.All
           where kind.IsExplainedByDisk && notices.Remove(Views.Notices.OfProblem(kind))
           select $"{kind.Title.InPresent()}.",
    ];
}
