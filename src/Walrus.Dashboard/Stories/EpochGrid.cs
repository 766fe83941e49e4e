using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Challenges;

namespace Walrus.Dashboard.Stories;

/// <summary>A node's result in one epoch.</summary>
/// <param name="Kind">A result of <see cref="NodeResultBody"/>, or one of the constants of this type.</param>
internal sealed record GridCell(uint Epoch, string Kind, string Words)
{
    public const string Outside = "outside", Pending = "pending";

    /// <summary>The kinds of cells, each with a sign that tells it apart without color.</summary>
    public static readonly (string Kind, string Sign, string Meaning)[] Legend =
    [
        (NodeResultBody.Passed, "✓", "passed"), (NodeResultBody.Partial, "½", "partly proven"), (NodeResultBody.Failed, "✕", "failed"),
        (Outside, "", "not in the committee"), (NodeResultBody.Unchallenged, "–", "no challenge"), (Pending, "…", "not decided yet"),
    ];

    public string Sign => Array.Find(Legend, entry => entry.Kind == Kind).Sign;

    public bool IsTrouble => Kind is NodeResultBody.Partial or NodeResultBody.Failed;
}

/// <summary>A node's results, oldest first.</summary>
internal sealed record GridRow(ObjectId Node, string Name, GridCell[] Cells)
{
    /// <summary>Whether the node has failed a proof, joined or left.</summary>
    public bool IsEventful => Cells.Any(static cell => cell.IsTrouble || cell.Kind == GridCell.Outside);
}

/// <summary>The results of the storage challenges, by node and by epoch.</summary>
/// <param name="Epochs">The columns, oldest first.</param>
/// <param name="Rows">The nodes that get a row.</param>
/// <param name="Omitted">The number of uneventful nodes that have no row.</param>
internal sealed record EpochGrid(uint[] Epochs, GridRow[] Rows, int Omitted)
{
    /// <summary>With more nodes than this, the eventful ones come first, and the others are shown only on request.</summary>
    public const int MaxPlainRows = 16;

    /// <param name="past">The epochs that have ended, newest first.</param>
    /// <param name="now">The present, if the grid ends with the current epoch.</param>
    public static EpochGrid Of(EpochReportBody[] past, NetworkMoment? now, bool showsAll)
    {
        (uint Epoch, Dictionary<ObjectId, NodeResultBody> Nodes)[] columns =
            [.. Enumerable.Reverse(past).Select(static epoch => (epoch.Epoch, epoch.Nodes.ToDictionary(static node => node.Id)))];
        IEnumerable<(ObjectId Id, string Name)> members =
            now?.Ledger.Current.Members.Select(member => (member.Node, now.Ledger.NameOf(member.Node))) ?? [];
        GridRow[] rows =
        [
            .. members.Concat(past.SelectMany(static epoch => epoch.Nodes).Select(static node => (node.Id, node.Name)))
                .DistinctBy(static node => node.Id).OrderBy(static node => node.Name, NaturalOrder.Comparer)
                .Select(node => new GridRow(node.Id, node.Name, [.. ListCells(node.Id)])),
        ];
        uint[] epochs = [.. columns.Select(static column => column.Epoch), .. now is null ? [] : (uint[])[now.Ledger.Status.Epoch.Value]];
        if (rows.Length <= MaxPlainRows)
            return new EpochGrid(epochs, rows, Omitted: 0);
        GridRow[] shown =
        [
            .. rows.Where(row => showsAll || row.IsEventful)
                .OrderByDescending(static row => (row.Cells.Any(static cell => cell.IsTrouble), row.IsEventful)),
        ];
        return new EpochGrid(epochs, shown, rows.Length - shown.Length);

        IEnumerable<GridCell> ListCells(ObjectId node)
        {
            IEnumerable<GridCell> cells = columns.Select(column => column.Nodes.GetValueOrDefault(node) is { } result
                ? new GridCell(column.Epoch, result.Result, result.Describe())
                : DescribeOutsider(column.Epoch));
            return now is null ? cells : cells.Append(DescribePresent(now, node));
        }
    }

    public static Level LevelOf(EpochReportBody epoch) => epoch.Challenge switch
    {
        EpochReportBody.None => Level.Unknown,
        _ => epoch.Nodes.All(static node => node.Result == NodeResultBody.Passed) ? Level.Good : Level.Warning,
    };

    private static GridCell DescribeOutsider(uint epoch) => new(epoch, GridCell.Outside, "not in the committee");

    private static GridCell DescribePresent(NetworkMoment now, ObjectId node)
    {
        uint epoch = now.Ledger.Status.Epoch.Value;
        if (now.Ledger.Current.Find(node) is null)
            return DescribeOutsider(epoch);
        if (now.FindFailedProof(node) is not { } proof || proof.Epoch != epoch)
            return new GridCell(epoch, GridCell.Pending, "not decided yet");
        return ChallengeStrength.IsFailing(proof.Shards - proof.Unproven, proof.Shards)
            ? new GridCell(epoch, NodeResultBody.Failed, $"failed so far, {proof.GetCause().Describe()}")
            : new GridCell(epoch, NodeResultBody.Partial, $"partly proven so far, {proof.GetCause().Describe()}");
    }
}
