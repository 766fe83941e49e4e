using System.Globalization;
using Walrus.Cli.Output;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Sdk;

namespace Walrus.Cli.Publishing;

/// <summary>Shows how long a collection lasts, as text and as JSON.</summary>
internal static class LifetimeFields
{
    public static string Iso(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    public static FieldReport AddLifetime(this FieldReport report, CollectionStatus status) => status.Kept is { } kept
        ? report.Add("kept until", $"{HumanText.Time(kept.Until)}, epoch {kept.EndEpoch}, at today's price")
            .Add("funds", HumanText.Wal(kept.Funds))
        : report.Add("stored until", status.MissingBlobs > 0 ? null : $"{HumanText.Time(status.ExpiresOn)}, epoch {status.EndEpoch}");

    public static FieldReport AddLifetimeJson(this FieldReport report, CollectionStatus status) => report
        .Add("blobs", status.Blobs)
        .Add("endEpoch", status.EndEpoch.Value)
        .Add("expiresOn", Iso(status.ExpiresOn))
        .Add("keptUntilEpoch", status.Kept?.EndEpoch.Value)
        .Add("keptUntil", status.Kept is { } kept ? Iso(kept.Until) : null)
        .Add("funds", status.Kept is null ? null : long.CreateSaturating(status.Kept.Funds));

    /// <summary>
    /// Adds a lifespan to a JSON report. An expired or deleted collection is reported as ending in the current epoch, as in a
    /// <see cref="CollectionStatus"/>.
    /// </summary>
    public static FieldReport AddLifespanJson(this FieldReport report, Lifespan? lifespan, EpochCalendar calendar)
    {
        if (lifespan is null)
            return report.Add("state", "gone").Add("endEpoch", calendar.Current.Value);
        return report
            .Add("state", StateOf(lifespan))
            .Add("reason", lifespan.ManifestFailure)
            .Add("endEpoch", lifespan.PaidEnd.Value)
            .Add("expiresOn", Iso(calendar.StartOf(lifespan.PaidEnd)))
            .Add("keptUntilEpoch", lifespan.IsKept ? (long?)lifespan.End.Value : null)
            .Add("keptUntil", lifespan.IsKept ? Iso(calendar.StartOf(lifespan.End)) : null);
    }

    public static string Describe(Lifespan? lifespan, EpochCalendar calendar)
    {
        if (lifespan is null)
            return "expired or deleted";
        string date = $"{HumanText.Time(calendar.StartOf(lifespan.End))}, epoch {lifespan.End}";
        if (lifespan.ManifestFailure is not null)
            return $"{date} (at most)";
        return lifespan.IsKept ? $"{date} (kept)" : date;
    }

    public static void WarnIfUnchecked(CommandConsole console, BlobId collection, Lifespan? lifespan)
    {
        if (lifespan?.ManifestFailure is { } failure)
            console.Error.WriteLine($"Note: the date of {collection} covers only its root. {failure.Visible()}");
    }

    private static string StateOf(Lifespan lifespan) => lifespan switch
    {
        { ManifestFailure: not null } => "unknown",
        { IsKept: true } => "kept",
        _ => "stored",
    };
}
