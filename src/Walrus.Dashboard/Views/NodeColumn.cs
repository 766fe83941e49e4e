namespace Walrus.Dashboard.Views;

/// <summary>A column by which nodes are ordered; its name appears in the page's URL.</summary>
/// <param name="Name">In the address.</param>
/// <param name="Title">Above the column.</param>
/// <param name="IsNumber">Whether it is right-aligned, and sorts the largest first.</param>
public sealed record NodeColumn(string Name, string Title, bool IsNumber)
{
    private Func<NodeView, IComparable> Key { get; init; } = static _ => 0;

    /// <summary>All columns, in their order.</summary>
    public static IReadOnlyList<NodeColumn> All { get; } =
    [
        new("name", "Node", false) { Key = static node => NaturalOrder.KeyOf(node.Name) },
        // The worst is what people look for.
        new("state", "State", false) { Key = static node => -(int)node.Level },
        new("shards", "Shards", true) { Key = static node => node.Shards },
        new("disk", "On disk", true) { Key = static node => node.Sign?.Report?.StoredBytes ?? -1 },
        new("latency", "Latency", true) { Key = static node => node.Sign?.Times?.Median ?? TimeSpan.Zero },
        new("challenge", "Last challenge", false) { Key = static node => -(node.Records.FirstOrDefault()?.Outcome?.Unproven.Length ?? -1) },
        new("stake", "Stake (WAL)", true) { Key = static node => node.Facts.Stake },
        new("commission", "Commission", true) { Key = static node => node.Facts.Pool.CommissionBp },
        new("next", "Next epoch", false) { Key = static node => -Math.Abs(node.NextShards - node.Shards) },
    ];

    /// <summary>The column of this name; the first for every other.</summary>
    public static NodeColumn Find(string? name) => All.FirstOrDefault(column => column.Name == name) ?? All[0];

    /// <summary>Orders nodes that are in the order of their names already.</summary>
    public IEnumerable<NodeView> Order(IEnumerable<NodeView> nodes) => IsNumber ? nodes.OrderByDescending(Key) : nodes.OrderBy(Key);
}
