using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Publishing;

namespace Walrus.Cli.Publishing;

/// <summary><c>walrus site</c>: stable addresses that the account moves from one collection to the next.</summary>
internal static class SiteCommand
{
    public const string NameOrId = $"a site's id, or a name of {SitePointer.NameForm}";

    private const int IdLength = 66;

    public static Command Create(CommandConsole console) => new("site", "Lists, moves, rolls back and deletes the account's sites.")
    {
        CreateList(console), CreateMove(console), CreateRollback(console), CreateDelete(console),
    };

    public static bool IsNameOrId(string text) => SitePointer.IsName(text) || (text.Length == IdLength && ObjectId.TryParse(text, out _));

    /// <summary>The account's site with this name or id; null for a name that is free.</summary>
    /// <exception cref="CommandFailedException">Several sites have the name, or the id is not of the account's sites.</exception>
    public static async Task<WalrusSite?> FindAsync(WalrusClient walrus, string nameOrId, CancellationToken cancellationToken)
    {
        ObjectId? id = SitePointer.IsName(nameOrId) ? null : ObjectId.Parse(nameOrId);
        List<WalrusSite> found = await walrus.Sites.ListAsync(cancellationToken).Where(site => site.Id == id || site.Name == nameOrId)
            .ToListAsync(cancellationToken);
        return found switch
        {
            [] => id is null ? null : throw Unknown(walrus, nameOrId),
            [WalrusSite only] => only,
            _ => throw new CommandFailedException(
                $"{found.Count} sites are named '{nameOrId}'.", "Use the site's id, which `walrus site list` shows, or delete the others."),
        };
    }

    /// <summary>Moves a site, or creates one with this name.</summary>
    public static Task<WalrusSite> PointAsync(
        WalrusClient walrus, WalrusSite? site, string name, BlobId collection, CancellationToken cancellationToken) =>
        site is null
            ? walrus.Sites.CreateAsync(collection, name, cancellationToken)
            : walrus.Sites.MoveAsync(site.Id, collection, cancellationToken);

    private static CommandFailedException Unknown(WalrusClient walrus, string site) =>
        new($"Account {walrus.Account.Address} has no site '{site}'.", "`walrus site list` shows its sites. Check --wallet.");

    private static Argument<string> Site() =>
        new Argument<string>("SITE") { Description = "The site's name or id." }.Accept(IsNameOrId, NameOrId);

    private static async Task<ObjectId> GetIdAsync(WalrusClient walrus, string nameOrId, CancellationToken cancellationToken) =>
        (await FindAsync(walrus, nameOrId, cancellationToken) ?? throw Unknown(walrus, nameOrId)).Id;

    private static FieldReport ToJson(WalrusSite site, Uri url) => new FieldReport()
        .Add("siteId", site.Id.ToString())
        .Add("name", site.Name)
        .Add("url", url.AbsoluteUri)
        .Add("collectionId", site.CollectionId.ToString())
        .Add("previousCollectionId", site.PreviousCollectionId?.ToString());

    private static async Task<IReport> ReportAsync(WalrusClient walrus, WalrusSite site, CancellationToken cancellationToken)
    {
        Uri url = await walrus.Sites.GetUrlAsync(site.Id, cancellationToken);
        FieldReport text = new FieldReport().Add("url", url.AbsoluteUri).Add("site id", site.Id.ToString())
            .Add("collection id", site.CollectionId.ToString()).Add("previous", site.PreviousCollectionId?.ToString());
        return new Report(text.WriteText, ToJson(site, url).WriteJson);
    }

    private static Command CreateList(CommandConsole console) => new ClientOptions(AccountUse.Signs).Runs(
        new Command("list", "Lists the account's sites."), console, static async (session, _, cancellationToken) =>
        {
            List<(WalrusSite Site, Uri Url)> sites = [];
            List<WalrusSite> owned = await session.Walrus.Sites.ListAsync(cancellationToken).ToListAsync(cancellationToken);
            foreach (WalrusSite site in owned.OrderBy(static site => site.Name, StringComparer.Ordinal))
                sites.Add((site, await session.Walrus.Sites.GetUrlAsync(site.Id, cancellationToken)));
            return CollectionCommand.Rows(
                sites, ["NAME", "URL", "COLLECTION ID", "SITE ID"],
                static row => [row.Site.Name ?? "", row.Url.AbsoluteUri, row.Site.CollectionId.ToString(), row.Site.Id.ToString()],
                static row => ToJson(row.Site, row.Url));
        });

    private static Command CreateMove(CommandConsole console)
    {
        Argument<string> site = Site();
        Argument<string> collection = new Argument<string>("COLLECTION") { Description = "The collection's id." }.AcceptBlobId();
        Command command = new("move", "Shows a collection at a site. A new name creates a site.") { site, collection };
        return new ClientOptions(AccountUse.Signs).Runs(command, console, async (session, parsed, cancellationToken) =>
        {
            string name = parsed.GetValue(site)!;
            WalrusSite? found = await FindAsync(session.Walrus, name, cancellationToken);
            WalrusSite moved = await PointAsync(session.Walrus, found, name, BlobId.Parse(parsed.GetValue(collection)!), cancellationToken);
            return await ReportAsync(session.Walrus, moved, cancellationToken);
        });
    }

    private static Command CreateRollback(CommandConsole console)
    {
        Argument<string> site = Site();
        Command command = new("rollback", "Moves a site back to its previous collection.") { site };
        return new ClientOptions(AccountUse.Signs).Runs(command, console, async (session, parsed, cancellationToken) =>
        {
            ObjectId id = await GetIdAsync(session.Walrus, parsed.GetValue(site)!, cancellationToken);
            return await ReportAsync(session.Walrus, await session.Walrus.Sites.RollBackAsync(id, cancellationToken), cancellationToken);
        });
    }

    private static Command CreateDelete(CommandConsole console)
    {
        Argument<string> site = Site();
        Option<string> yes = SharedOptions.Yes();
        Command command = new("delete", "Deletes a site, but not its collections. Its address never works again.") { site, yes };
        return new ClientOptions(AccountUse.Signs).Runs(command, console, async (session, parsed, cancellationToken) =>
        {
            ObjectId id = await GetIdAsync(session.Walrus, parsed.GetValue(site)!, cancellationToken);
            if (!parsed.Has(yes) && !console.Ask($"Delete site {id}? Its address will never work again."))
                throw new CommandFailedException("Cancelled.", "Nothing was deleted.");
            await session.Walrus.Sites.DeleteAsync(id, cancellationToken);
            return new Report(output => output.WriteLine($"deleted  {id}"), new FieldReport().Add("siteId", id.ToString()).WriteJson);
        });
    }
}
