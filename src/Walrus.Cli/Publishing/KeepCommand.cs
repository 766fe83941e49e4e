using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Publishing;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary><c>walrus keep ID --for 5y</c>: funds a site, a collection or a blob, so that every gateway renews it.</summary>
internal static class KeepCommand
{
    public const string DurationForm = "a duration of up to 1000y, such as 90d, 6mo or 5y";
    private const string Caution = "The funds cannot be taken back, and nobody can delete what is kept. Higher prices shorten its life.";

    public static readonly TimeSpan Longest = TimeSpan.FromDays(366 * 1000);

    public static Command Create(CommandConsole console)
    {
        Argument<string> id = new Argument<string>("ID") { Description = "The id of a collection or a blob, or a site's name or id." }
            .Accept(static text => BlobId.TryParse(text, out _) || SiteCommand.IsNameOrId(text), $"a blob id, {SiteCommand.NameOrId}");
        Option<string> duration = Duration("--for", "How long from now the funds must last");
        duration.Required = true;
        Option<string> dryRun = Flag.Create("--dry-run", "Only show the price.");
        Option<string> yes = SharedOptions.Yes();
        Command command = new("keep", "Funds a site, collection or blob, so that every gateway renews it.") { id, duration, dryRun, yes };
        return new ClientOptions(AccountUse.Signs) { Stores = true }.Runs(command, console, async (session, parsed, cancellationToken) =>
        {
            BlobId kept = await ResolveAsync(session.Walrus, parsed.GetValue(id)!, cancellationToken);
            Epoch end = await session.Walrus.Collections.GetEpochAfterAsync(DurationOf(parsed, duration)!.Value, cancellationToken);
            KeepPlan plan = await session.Walrus.Collections.PlanKeepingAsync(kept, end, cancellationToken);
            if (await plan.CheckLeftoversAsync(cancellationToken) is { } warning)
                console.Error.WriteLine($"Warning: {warning.Visible()}");
            FieldReport json = new FieldReport().Add("id", kept.ToString()).Add("cost", long.CreateSaturating(plan.Cost));
            if (parsed.Has(dryRun))
                return new Report(output => output.WriteLine(PriceOf(plan)), json.Add("keptUntilEpoch", plan.Until.Value).WriteJson);

            console.Error.WriteLine(PriceOf(plan));
            RequireConsent(console, parsed.Has(yes));
            CollectionStatus status = await plan.RunAsync(cancellationToken);
            FieldReport text = new FieldReport().Add("id", kept.ToString()).AddLifetime(status).Add("cost", HumanText.Wal(plan.Cost));
            return new Report(text.WriteText, json.AddLifetimeJson(status).WriteJson);
        });
    }

    public static Option<string> Duration(string name, string description) =>
        new Option<string>(name) { Description = $"{description}: 90d, 6mo or 5y.", HelpName = "DURATION" }
            .Accept(IsDuration, DurationForm);

    public static bool IsDuration(string text) =>
        Quantity.TryParseDuration(text, out TimeSpan duration) && duration > TimeSpan.Zero && duration <= Longest;

    public static TimeSpan? DurationOf(ParseResult parsed, Option<string> option) =>
        parsed.GetValue(option) is { } text && Quantity.TryParseDuration(text, out TimeSpan duration) ? duration : null;

    /// <summary>Asks for confirmation if there is a terminal. In a script, specifying a duration counts as consent.</summary>
    public static void RequireConsent(CommandConsole console, bool isGiven)
    {
        console.Error.WriteLine(Caution);
        if (!isGiven && console.ReadAnswer is not null && !console.Ask("Keep it?"))
            throw new CommandFailedException("Cancelled.", "Nothing was spent.");
    }

    public static string PriceOf(KeepPlan plan)
    {
        string copies = plan.CopiedBytes > 0 ? $" {HumanText.Size(plan.CopiedBytes)} will be stored again as permanent blobs." : "";
        return $"Keeping it until {HumanText.Time(plan.UntilDate)} costs {HumanText.Wal(plan.Cost)} at today's price.{copies}";
    }

    /// <summary>
    /// Resolves the target to a blob id. A site resolves to its current collection. A site name must belong to the account, but a site id
    /// may belong to anyone.
    /// </summary>
    private static async Task<BlobId> ResolveAsync(WalrusClient walrus, string target, CancellationToken cancellationToken)
    {
        if (BlobId.TryParse(target, out BlobId blob))
            return blob;
        WalrusSite site = SitePointer.IsName(target)
            ? await SiteCommand.GetAsync(walrus, target, cancellationToken)
            : await walrus.Sites.GetAsync(ObjectId.Parse(target), cancellationToken);
        return site.CollectionId;
    }
}
