using Bunit;
using Bunit.TestDoubles;
using Walrus.Client.Json;
using Walrus.Dashboard.Http;
using Walrus.Dashboard.Stories;
using Walrus.Dashboard.Views;
using Walrus.Network.Support.Dashboard.Views;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Stories;

public sealed class IncidentCardTests : BunitContext
{
    [Fact]
    public void The_timeline_formats_only_our_own_commands_as_code()
    {
        TestLedger ledger = new(nodes: 4, shards: 12);
        ledger.Sync();
        IncidentBody incident = new("nodes_impaired", "x", 0, EndMs: null, 1, 1, Reason: "It says: run `something else`.");
        NetworkView view = new(ledger.Take() with { IncidentsForOwner = [incident] });
        this.AddAuthorization().SetAuthorized("owner").SetRoles(Owners.Role);

        IRenderedComponent<IncidentCard> card =
            Render<IncidentCard>(parameters => parameters.AddCascadingValue(view).Add(static it => it.ShowsReasons, true));

        Assert.Equal(incident.Reason, card.Find(".reason").TextContent);
        Assert.Equal(["walrus status"], card.FindAll("code").Select(static code => code.TextContent));
    }

    [Fact]
    public async Task The_reasons_disappear_when_the_page_reconnects_as_another_viewer()
    {
        TestLedger ledger = new(nodes: 4, shards: 12);
        ledger.Sync();
        IncidentBody incident = new("nodes_impaired", "x", 0, EndMs: null, 1, 1, Reason: "A private path.");
        NetworkView view = new(ledger.Take() with { IncidentsForOwner = [incident] });
        BunitAuthorizationContext viewer = this.AddAuthorization().SetAuthorized("owner").SetRoles(Owners.Role);
        IRenderedComponent<IncidentCard> card =
            Render<IncidentCard>(parameters => parameters.AddCascadingValue(view).Add(static it => it.ShowsReasons, true));
        Assert.Contains(incident.Reason!, card.Markup, StringComparison.Ordinal);

        viewer.SetNotAuthorized();

        await card.WaitForStateAsync(() => !card.Markup.Contains(incident.Reason!, StringComparison.Ordinal));
    }
}
