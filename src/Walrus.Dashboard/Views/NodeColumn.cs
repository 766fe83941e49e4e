namespace Walrus.Dashboard.Views;

/// <summary>A column by which nodes can be sorted.</summary>
/// <param name="Name">The column's name in the page's URL.</param>
/// <param name="Title">The column's heading.</param>
/// <param name="IsNumber">Whether the column is right-aligned and sorted in descending order.</param>
internal sealed record NodeColumn(string Name, string Title, bool IsNumber)
{
    private Func<NodeView, IComparable> Key { get; init; } = static _ => 0;

    /// <summary>All columns, in display order.</summary>
    public static IReadOnlyList<NodeColumn> All { get; } =
    [
        new("name", "Node", false) { Key = static node => NaturalOrder.KeyOf(node.Name) },
        // Sort the worst state first, because that is what viewers look for.
        new("state", "State", false) { Key = static node => -(int)node.Level },
        new("shards", "Shards", true) { Key = static node => node.Shards },
        new("disk", "On disk", true) { Key = static node => node.Sign?.Report?.StoredBytes ?? -1 },
        new("latency", "Latency", true) { Key = static node => node.Sign?.Times?.Median ?? TimeSpan.Zero },
        new("challenge", "Last challenge", false) { Key = static node => -(node.Records.FirstOrDefault()?.Outcome?.Unproven.Length ?? -1) },
        new("stake", "Stake (WAL)", true) { Key = static node => node.Facts.Stake },
        new("commission", "Commission", true) { Key = static node => node.Facts.Pool.CommissionBp },
        new("next", "Next epoch", false) { Key = static node => -Math.Abs(node.NextShards - node.Shards) },
    ];

    /// <summary>Returns the column with this name, or the first column if the name is unknown.</summary>
    public static NodeColumn Find(string? name) => All.FirstOrDefault(column => column.Name == name) ?? All[0];

    /// <summary>Sorts nodes by this column. The input must already be sorted by name.</summary>
    public IEnumerable<NodeView> Order(IEnumerable<NodeView> nodes) => IsNumber ? nodes.OrderByDescending(Key) : nodes.OrderBy(Key);
}
