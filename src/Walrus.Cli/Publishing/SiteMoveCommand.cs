using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Core.Identifiers;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary><c>walrus site move</c> and <c>walrus site rollback</c>. Each instance creates one of the two commands.</summary>
internal sealed class SiteMoveCommand(CommandConsole console)
{
    private readonly Argument<string> _site = SiteCommand.Site();
    private readonly KeepOption _keep = new();
    private readonly Option<string> _yes = SharedOptions.Yes();
    private readonly ClientOptions _client = new(AccountUse.Signs) { Stores = true };

    public Command CreateMove()
    {
        Argument<string> collection = new Argument<string>("COLLECTION") { Description = "The collection's id." }.AcceptBlobId();
        Command command = new("move", "Shows a collection at a site. A new name creates a site.")
        {
            _site, collection, _keep.Option, _keep.MaxCost, _keep.AllowShorter, _yes,
        };
        return _client.Runs(command, console, async (session, parsed, cancellationToken) =>
        {
            WalrusSite? site = await SiteCommand.FindAsync(session.Walrus, parsed.GetValue(_site)!, cancellationToken);
            return await MoveAsync(session, site, BlobId.Parse(parsed.GetValue(collection)!), parsed, cancellationToken);
        });
    }

    public Command CreateRollback()
    {
        Command command = new("rollback", "Moves a site back to its previous collection.")
        {
            _site, _keep.Option, _keep.MaxCost, _keep.AllowShorter, _yes,
        };
        return _client.Runs(command, console, async (session, parsed, cancellationToken) =>
        {
            WalrusSite site = await SiteCommand.GetAsync(session.Walrus, parsed.GetValue(_site)!, cancellationToken);
            return await MoveAsync(session, site, site.RequirePrevious(), parsed, cancellationToken);
        });
    }

    /// <summary>Moves a site. The collection is funded first, so that a failure leaves the site unchanged.</summary>
    private async Task<IReport> MoveAsync(
        ClientSession session, WalrusSite? site, BlobId collection, ParseResult parsed, CancellationToken cancellationToken)
    {
        WalrusClient walrus = session.Walrus;
        if (await _keep.FindEndAsync(session, site, parsed, cancellationToken) is { } end)
            await KeepAsync(walrus, collection, end, parsed, cancellationToken);

        EpochCalendar calendar = await session.GetCalendarAsync(cancellationToken);
        WalrusSite moved;
        if (site is null)
        {
            moved = await walrus.Sites.CreateAsync(collection, parsed.GetValue(_site), cancellationToken);
        }
        else
        {
            Lifespan next = await walrus.Sites.RequireWholeAsync(collection, cancellationToken);
            Lifespan? life = await walrus.Collections.Lifespans.FindAsync(site.CollectionId, cancellationToken);
            _keep.CheckShortening(site, life, next.End, calendar, parsed);
            if (life is not null && life.End > next.End && !_keep.MayShorten(parsed))
                throw ShorteningNotice.RefuseMove(site, life.End, collection, next.End, calendar);
            moved = await walrus.Sites.RepointAsync(site.Id, collection, next.End, _keep.MayShorten(parsed), cancellationToken);
        }

        FieldReport? shortened = ShorteningNotice.Report(moved, console);
        SiteRow row = await SiteRow.ReadAsync(console, walrus, moved, calendar, cancellationToken);
        return new Report(row.ToText().WriteText, row.ToJson().AddObject("shortened", shortened).WriteJson);
    }

    private async Task KeepAsync(WalrusClient walrus, BlobId collection, Epoch end, ParseResult parsed, CancellationToken cancellationToken)
    {
        // Any blob can be kept, but a site can show only a collection. Check that before funds are locked.
        await walrus.Collections.ListBlobsAsync(collection, cancellationToken);
        KeepPlan plan = await walrus.Collections.PlanKeepingAsync(collection, end, cancellationToken);
        _keep.RequireWithinLimit(plan.Cost, parsed);
        console.Error.WriteLine(KeepCommand.PriceOf(plan));
        KeepCommand.RequireConsent(console, parsed.Has(_yes));
        await plan.RunAsync(cancellationToken);
    }
}
