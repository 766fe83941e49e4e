using System.CommandLine;
using System.Globalization;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Text;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary>Warns that a new version shortens a kept site's lifetime, and offers to keep that version too.</summary>
internal sealed class ShorteningNotice(WalrusSite site, SiteShortening change)
{
    private string Remedy
    {
        get
        {
            double days = Math.Clamp(Math.Ceiling(change.PreviousTimeLeft.TotalDays), 1, KeepCommand.Longest.TotalDays);
            return string.Create(CultureInfo.InvariantCulture, $"walrus keep {site.Label} --for {days}d");
        }
    }

    /// <summary>Returns a notice if moving the site shortened its lifetime, and null otherwise.</summary>
    public static ShorteningNotice? Of(WalrusSite? moved) => moved?.Shortened is { } shortened ? new(moved, shortened) : null;

    /// <summary>
    /// Returns whether to offer to keep the new version. The offer needs a terminal, and is skipped if <c>--keep</c>, <c>--json</c> or
    /// <c>--yes</c> is specified. In particular, <c>--yes</c> never accepts the offer.
    /// </summary>
    public static bool MayOffer(CommandConsole console, ParseResult parsed, KeepOption keep, Option<string> yes) =>
        console.ReadAnswer is not null && parsed.GetValue(keep.Option) is null && !parsed.Has(yes) && !parsed.WantsJson();

    public FieldReport ToJson() => new FieldReport()
        .Add("previousEndEpoch", change.PreviousEndEpoch.Value)
        .Add("previousEnd", LifetimeFields.Iso(change.PreviousEnd))
        .Add("endEpoch", change.EndEpoch.Value)
        .Add("end", LifetimeFields.Iso(change.End))
        .Add("remedy", Remedy);

    public void WarnOfPlan(CommandConsole console) => console.Error.WriteLine(
        $"Warning: site {site.Label} is kept until {HumanText.Time(change.PreviousEnd)}, "
        + $"but this version would expire on {HumanText.Time(change.End)}. To keep it as long, use --keep same.");

    /// <summary>Prints the warning after a move. Returns null unless the user accepts the offer to keep the new version.</summary>
    public async Task<AcceptedOffer?> WarnAsync(
        CommandConsole console, WalrusClient walrus, bool mayOffer, CancellationToken cancellationToken)
    {
        console.Error.WriteLine(
            $"Warning: site {site.Label} was kept until {HumanText.Time(change.PreviousEnd)}, "
            + $"but now expires on {HumanText.Time(change.End)}.");
        console.Error.WriteLine($"To keep this version as long, run `{Remedy}`. Next time, use --keep same.");
        try
        {
            return mayOffer ? await OfferAsync(console, walrus, cancellationToken) : null;
        }
        catch (WalrusException ex) when (NetworkFailure.Explain(ex) is { } cause)
        {
            throw new CommandFailedException(
                $"The site shows the new version, but keeping it failed. {cause.Message}", $"{cause.Next} Then run `{Remedy}`.");
        }
    }

    private async Task<AcceptedOffer?> OfferAsync(CommandConsole console, WalrusClient walrus, CancellationToken cancellationToken)
    {
        KeepPlan plan = await walrus.Collections.PlanKeepingAsync(site.CollectionId, change.PreviousEndEpoch, cancellationToken);
        console.Error.WriteLine(KeepCommand.PriceOf(plan));
        console.Error.WriteLine(KeepCommand.Caution);
        return console.Ask("Keep this version now?") ? new AcceptedOffer(await plan.RunAsync(cancellationToken), plan.Cost) : null;
    }
}

/// <summary>The new version's status once it is kept, and the price in FROST.</summary>
internal sealed record AcceptedOffer(CollectionStatus Status, ulong Cost);
