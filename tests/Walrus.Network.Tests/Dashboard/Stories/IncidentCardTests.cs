using Bunit;
using Bunit.TestDoubles;
using Walrus.Client.Json;
using Walrus.Dashboard.Http;
using Walrus.Dashboard.Parts;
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
    public void An_incident_that_is_over_counts_only_the_time_of_its_outages_and_gives_no_advice()
    {
        IncidentBody stops = new("node_stopped", "node-1", 0, 660_000, 1, 1, Count: 2, Reason: "Start it.", PausedMs: 540_000);

        IRenderedComponent<IncidentCard> card = Show([stops], isBrief: false);

        Assert.StartsWith("2 minutes in all", card.Find(".span span").TextContent, StringComparison.Ordinal);
        Assert.Empty(card.FindAll(".advice, li > div > .reason"));
    }

    [Fact]
    public void Nodes_that_stopped_together_share_an_entry_on_the_overview()
    {
        IncidentBody[] stops = [.. Enumerable.Range(0, 4).Select(static i => new IncidentBody("node_stopped", $"node-{i}", 0, null, 1, 1))];

        string entry = Assert.Single(Show(stops, isBrief: true).FindAll("li")).TextContent;

        Assert.Contains("The same applies to node-1, node-2 and node-3.", entry, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_the_owner_sees_the_key_folder_in_a_command()
    {
        NetworkView view = new(new TestLedger(nodes: 4, shards: 12).Take() with { KeysForOwner = new("/srv/keys") });
        BunitAuthorizationContext viewer = this.AddAuthorization();
        Assert.Equal("walrus node add x --keys DIR", ShowCommand());

        viewer.SetAuthorized("owner").SetRoles(Owners.Role);
        Assert.Equal("walrus node add x --keys /srv/keys", ShowCommand());

        string ShowCommand() => Render<Remedy>(remedy => remedy.AddCascadingValue(view)
            .Add(static it => it.Text, "Run `walrus node add x --keys DIR`.")).Find("code").TextContent;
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

    private IRenderedComponent<IncidentCard> Show(IncidentBody[] incidents, bool isBrief)
    {
        NetworkView view = new(new TestLedger(nodes: 4, shards: 12).Take() with { IncidentsForOwner = incidents });
        this.AddAuthorization().SetAuthorized("owner").SetRoles(Owners.Role);
        return Render<IncidentCard>(
            card => card.AddCascadingValue(view).Add(static it => it.ShowsReasons, true).Add(static it => it.IsBrief, isBrief));
    }
}
