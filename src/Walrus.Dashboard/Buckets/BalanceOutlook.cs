using Walrus.Client.S3;
using Walrus.Dashboard.Views;

namespace Walrus.Dashboard.Buckets;

/// <summary>Describes how long S3's account can continue to pay for its blobs.</summary>
internal sealed record BalanceOutlook(Level Level, string Sentence)
{
    private const int WarningDays = 14;

    public static BalanceOutlook Of(S3StatusBody status, ulong epochMs) =>
        (status.EpochsCovered * (double)epochMs / TimeSpan.MillisecondsPerDay) switch
        {
            null => new(Level.Notice, "No blob has to be paid for yet."),
            0 => new(Level.Alarm, "The balance does not cover another epoch. Objects are lost when their blobs expire."),
            < WarningDays and double days => new(
                Level.Warning, $"The balance lasts only {Words.Span(TimeSpan.FromDays(days))}. After that, blobs are no longer extended."),
            < 730 and double days => new(Level.Good, $"The balance lasts {(int)days} days at the current cost."),
            < 36_500 and double days => new(Level.Good, $"The balance lasts {(int)(days / 365)} years at the current cost."),
            _ => new(Level.Good, "The balance lasts over 100 years at the current cost."),
        };
}
