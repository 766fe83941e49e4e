using Walrus.Dashboard;
using Walrus.Dashboard.Views;

namespace Walrus.Network.Tests.Dashboard.Views;

public sealed class MenuGroupTests
{
    [Fact]
    public void Five_groups_lead_to_every_page_of_a_server() => Assert.Equal(
        [
            "Overview: ", "Data: blobs collections buckets", "Epochs: epochs challenges", "Nodes: nodes incidents status",
            "Ledger: ledger wallet economy",
        ],
        MenuGroup.ListAll(new DashboardOptions(GatewayPort: null), moment: null)
            .Select(static group => $"{group.Title}: {string.Join(' ', group.Pages.Select(static page => page.Address))}"));
}
