using Walrus.Dashboard.Watching;

namespace Walrus.Dashboard.Views;

/// <summary>A page of the dashboard.</summary>
/// <param name="Address">The first segment of its address, which is empty for the overview.</param>
internal sealed record MenuPage(string Title, string Address);

/// <summary>The pages that answer one question of a visitor. The group's link leads to the first.</summary>
internal sealed record MenuGroup(string Title, MenuPage[] Pages)
{
    public static MenuGroup[] ListAll(DashboardOptions options, NetworkMoment? moment)
    {
        MenuPage buckets = new("Buckets", "buckets");
        MenuPage[] blobs = [new("Blobs", "blobs"), new("Collections", "collections")];
        MenuPage?[] ledger =
        [
            new("Blocks", "ledger"), new("Wallet", "wallet"), new("Economy", "economy"),
            moment?.Consensus is null ? null : new("Consensus", "consensus"), options.ReadKeeper is null ? null : new("Keeper", "keeper"),
        ];
        MenuGroup?[] groups =
        [
            new("Overview", [new("Overview", "")]),
            new("Data", moment?.IsStorageServer == true ? [buckets, .. blobs] : [.. blobs, buckets]),
            new("Epochs", [new("History", "epochs"), new("Challenges", "challenges")]),
            new("Nodes", [new("All nodes", "nodes"), new("Incidents", "incidents"), new("Status", "status")]),
            new("Ledger", [.. ledger.OfType<MenuPage>()]),
            options.IsDevelopment ? new("Development", [new("Development", "development")]) : null,
        ];
        return [.. groups.OfType<MenuGroup>()];
    }

    public bool Contains(string address) => Pages.Any(page => page.Address == address);
}
