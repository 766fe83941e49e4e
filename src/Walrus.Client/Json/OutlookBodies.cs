using System.ComponentModel;
using System.Globalization;
using Walrus.Client.Text;

namespace Walrus.Client.Json;

/// <summary>A forecast for one resource that can run out, with the recommended action.</summary>
internal sealed record OutlookBody(
    [Description("disk, capacity, account, gas, renewals, site, collection, endowment, challenge, repair, handover, webhook, "
        + "backup, quota, key, setting, redundancy or process.")]
    string Kind,
    string Name,
    string Title,
    [Description("ok; unknown: no forecast yet; notice: its owner should act; warning or critical: the operator must act.")] string Level,
    [Description("Today's figures.")] string State,
    [Keywords(KeywordsAttribute.Time), Description("null if no end is in sight.")] string? RunsOutAt = null,
    [Description("By the network's clock; 0 once it has run out.")] long? SecondsLeft = null,
    [Description("Whether stored data is lost when it runs out.")] bool LosesData = false,
    string? Consequence = null,
    string? Remedy = null,
    [Description("The command that applies the remedy.")] string? Command = null,
    [OmitNull, Description("For redundancy: how many more disks or nodes may fail before blobs are unreadable.")] int? Margin = null)
{
    public const string Ok = "ok", Unknown = "unknown", Notice = "notice", Warning = "warning", Critical = "critical";
    public const string Disk = "disk", Redundancy = "redundancy", Process = "process";

    /// <summary>The name of the notice that S3 does not trust the machine's clock.</summary>
    public const string Clock = "clock";

    public bool NeedsOperator() => Level is Warning or Critical;

    public bool NeedsAction() => NeedsOperator() || Level == Notice;

    /// <summary>Whether nothing has failed, but the layout cannot survive a single failure.</summary>
    public bool LacksMargin() => Level == Ok && Margin == 0;

    /// <summary>Whether the entry is about content that a user has published.</summary>
    public bool IsContent() => Kind is "site" or "collection" or "endowment";

    /// <summary>Whether the entry could hide a risk, because its state is unknown and stored data depends on the resource.</summary>
    public bool MayHideRisk() => Level == Unknown && LosesData && (Kind == Process || IsContent());

    /// <summary>Returns a headline such as "The site demo expires in 6 days".</summary>
    public string Headline()
    {
        (string future, string past) = Kind switch
        {
            Disk => ("will be full", "is full"),
            "renewals" => ("are behind: the first blob expires", "are behind: blobs have expired"),
            _ when IsContent() || Kind == "key" => ("expires", "has expired"),
            _ => ("runs out", "has run out"),
        };
        return SecondsLeft switch
        {
            null when Kind == Redundancy => $"{Title} is {(Level == Notice ? "reduced" : "low")}",
            null when IsClock() => $"{Title} is not trusted yet",
            null => $"{Title} needs attention",
            0 => $"{Title} {past}",
            _ => $"{Title} {future} {DescribeTimeLeft()}",
        };
    }

    public string DescribeTimeLeft() => SecondsLeft switch
    {
        0 => IsContent() ? "expired" : "now",
        { } seconds => $"in {HumanText.RoundDuration(seconds)}",
        null when Level == Unknown => Kind == Process || IsContent() ? "unknown" : "too little history",
        null when Kind == Redundancy && Level == Notice => "reduced",
        null when LacksMargin() => "no margin",
        null when IsClock() => "not trusted yet",
        null when NeedsAction() => "at risk",
        null when Kind is "repair" or "handover" => "under way",
        null when Kind is "webhook" or "quota" => "within its limit",
        null => Kind is Redundancy or "renewals" or "challenge" ? "good" : "no end in sight",
    };

    /// <summary>Returns the date on which the resource runs out, if it is in the future.</summary>
    public DateTimeOffset? FindDate() =>
        SecondsLeft > 0 && DateTimeOffset.TryParse(RunsOutAt, CultureInfo.InvariantCulture, out DateTimeOffset date) ? date : null;

    /// <summary>Returns a suffix such as ", on 2027-01-31", or an empty string.</summary>
    public string DescribeDate() => FindDate()?.ToString("', on 'yyyy-MM-dd", CultureInfo.InvariantCulture) ?? "";

    /// <summary>Describes the problem, its date and its remedy in one line.</summary>
    public string Describe()
    {
        string?[] sentences = [$"{Headline()}{DescribeDate()}.", State, Consequence, Remedy, Command is null ? null : $"Run `{Command}`."];
        return string.Join(' ', sentences.OfType<string>());
    }

    private bool IsClock() => (Kind, Name) is ("setting", Clock);
}

/// <summary>A periodic job of a process.</summary>
internal sealed record JobBody(
    string Name,
    [Description("idle, running, failing or finished.")] string State,
    [Description("Steps since the process started.")] long Steps,
    int FailuresInARow,
    [Description("Time since the last step began; null before the first.")] long? SecondsAgo,
    [Description("How long the last complete step took.")] long? DurationMs,
    string? Progress,
    [OmitNull, Description("Why the last step failed. Only for the server's own user, on loopback.")] string? Failure)
{
    public string DescribeState() => FailuresInARow > 1 ? $"{State} ({FailuresInARow} times)" : State;

    public string DescribeLastRun() => SecondsAgo is { } seconds ? $"{HumanText.RoundDuration(seconds)} ago" : "not yet";

    public string DescribeDuration() => DurationMs is { } duration ? $"{duration} ms" : "";
}
