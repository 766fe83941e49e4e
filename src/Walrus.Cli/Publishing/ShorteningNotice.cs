using System.Globalization;
using Walrus.Cli.Output;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary>Describes how a new version shortens a site's lifetime.</summary>
internal sealed class ShorteningNotice(WalrusSite site, SiteShortening change)
{
    private string Remedy => KeepFor(site.Label, change.PreviousTimeLeft);

    /// <summary>Refuses to move a site that is not kept to a collection that ends earlier.</summary>
    public static CommandFailedException RefuseMove(WalrusSite site, Epoch siteEnd, BlobId collection, Epoch end, EpochCalendar calendar)
    {
        DateTimeOffset until = calendar.StartOf(siteEnd);
        return new CommandFailedException(
            $"Site {site.Label} lasts until {HumanText.Time(until)}, but this version would expire on "
            + $"{HumanText.Time(calendar.StartOf(end))}.",
            $"Nothing was spent or changed. First run `walrus collection extend {collection} --end-epoch {siteEnd}` if the collection is "
            + $"yours, or else `{KeepFor($"{collection}", until - calendar.Now)}`. Or accept the earlier date with --allow-shorter.");
    }

    /// <summary>Tells the user if a move has shortened the site's lifetime. Returns the same as JSON, or else null.</summary>
    public static FieldReport? Report(WalrusSite? moved, CommandConsole console)
    {
        if (moved?.Shortened is not { } change)
            return null;
        ShorteningNotice notice = new(moved, change);
        console.Error.WriteLine(
            $"Site {moved.Label} was kept until {HumanText.Time(change.PreviousEnd)}, and now expires on {HumanText.Time(change.End)}. "
            + $"`{notice.Remedy}` restores the old date.");
        return notice.ToJson();
    }

    public FieldReport ToJson() => new FieldReport()
        .Add("previousEndEpoch", change.PreviousEndEpoch.Value)
        .Add("previousEnd", LifetimeFields.Iso(change.PreviousEnd))
        .Add("endEpoch", change.EndEpoch.Value)
        .Add("end", LifetimeFields.Iso(change.End))
        .Add("remedy", Remedy);

    public CommandFailedException ToRefusal() => new(
        $"Site {site.Label} is kept until {HumanText.Time(change.PreviousEnd)}, but this version would expire on "
        + $"{HumanText.Time(change.End)}.",
        "Nothing was spent or changed. Fund this version as long with --keep same, or accept the earlier date with --allow-shorter.");

    private static string KeepFor(string target, TimeSpan time)
    {
        double days = Math.Clamp(Math.Ceiling(time.TotalDays), 1, KeepCommand.Longest.TotalDays);
        return string.Create(CultureInfo.InvariantCulture, $"walrus keep {target} --for {days}d");
    }
}
