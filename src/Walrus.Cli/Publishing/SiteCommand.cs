using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Publishing;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary><c>walrus site</c>: manages sites, which are stable addresses that their owner can point at a different collection.</summary>
internal static class SiteCommand
{
    public const string NameOrId = $"a site's id, or a name of {SitePointer.NameForm}";

    private const int IdLength = 66;

    public static Command Create(CommandConsole console) => new("site", "Lists, moves, rolls back and deletes the account's sites.")
    {
        CreateList(console),
        new SiteMoveCommand(console).CreateMove(),
        new SiteMoveCommand(console).CreateRollback(),
        CreateDelete(console),
    };

    public static bool IsNameOrId(string text) => SitePointer.IsName(text) || (text.Length == IdLength && ObjectId.TryParse(text, out _));

    /// <summary>Finds the account's site with the given name or id. Returns null if the name is not in use.</summary>
    /// <exception cref="CommandFailedException">
    /// Several sites have the name, or the id does not belong to one of the account's sites.
    /// </exception>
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

    public static async Task<WalrusSite> GetAsync(WalrusClient walrus, string nameOrId, CancellationToken cancellationToken) =>
        await FindAsync(walrus, nameOrId, cancellationToken) ?? throw Unknown(walrus, nameOrId);

    public static Argument<string> Site() =>
        new Argument<string>("SITE") { Description = "The site's name or id." }.Accept(IsNameOrId, NameOrId);

    private static CommandFailedException Unknown(WalrusClient walrus, string site) =>
        new($"Account {walrus.Account.Address} has no site '{site}'.", "`walrus site list` shows its sites. Check --wallet.");

    private static Command CreateList(CommandConsole console) => new ClientOptions(AccountUse.Signs).Runs(
        new Command("list", "Lists the account's sites, and when they end."), console, async (session, _, cancellationToken) =>
        {
            EpochCalendar calendar = await session.GetCalendarAsync(cancellationToken);
            List<WalrusSite> owned = await session.Walrus.Sites.ListAsync(cancellationToken).ToListAsync(cancellationToken);
            List<SiteRow> rows = [];
            foreach (WalrusSite site in owned.OrderBy(static site => site.Name, StringComparer.Ordinal))
                rows.Add(await SiteRow.ReadAsync(console, session.Walrus, site, calendar, cancellationToken));
            return CollectionCommand.Rows(rows, SiteRow.Header, static row => row.ToCells(), static row => row.ToJson());
        });

    private static Command CreateDelete(CommandConsole console)
    {
        Argument<string> site = Site();
        Option<string> yes = SharedOptions.Yes();
        Command command = new("delete", "Deletes a site, but not its collections. Its address never works again.") { site, yes };
        return new ClientOptions(AccountUse.Signs).Runs(command, console, async (session, parsed, cancellationToken) =>
        {
            ObjectId id = (await GetAsync(session.Walrus, parsed.GetValue(site)!, cancellationToken)).Id;
            if (!parsed.Has(yes) && !console.Ask($"Delete site {id}? Its address will never work again."))
                throw new CommandFailedException("Cancelled.", "Nothing was deleted.");
            await session.Walrus.Sites.DeleteAsync(id, cancellationToken);
            return new Report(output => output.WriteLine($"deleted  {id}"), new FieldReport().Add("siteId", id.ToString()).WriteJson);
        });
    }
}
