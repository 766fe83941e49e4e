using Walrus.Core.Identifiers;
using Walrus.Dashboard.Watching;

namespace Walrus.Dashboard.Views;

/// <summary>A named statistic.</summary>
/// <param name="Name">The name of the statistic.</param>
/// <param name="Value">The formatted value with its unit.</param>
/// <param name="Note">A short explanation.</param>
/// <param name="Exact">The tooltip text.</param>
public sealed record Figure(string Name, string Value, string Note, string? Exact = null)
{
    /// <summary>The page that explains the number.</summary>
    internal string? Link { get; init; }
}

/// <summary>The key figures of the network.</summary>
internal static class Figures
{
    private const string NoGateway = "no gateway here";
    private const string StoredHelp = "The total size of all certified blobs, as users uploaded them";
    private const string ErrorsHelp = "Requests to this process's gateway and S3 that failed with a server error";

    /// <summary>Returns the figures for the overview page.</summary>
    public static IReadOnlyList<Figure> Of(NetworkMoment moment)
    {
        ArgumentNullException.ThrowIfNull(moment);
        LedgerFacts ledger = moment.Ledger;
        return
        [
            Stored(moment),
            new("Blobs", Words.Number(ledger.Blobs), "certified", "Blobs that a quorum of the nodes has confirmed"),
            new(
                "Encoded", Words.Bytes(ledger.Buckets[0].UsedCapacity), $"of {Words.Bytes(ledger.Capacity)}",
                "Capacity that is paid for in this epoch. Blobs are charged by their encoded size."),
            OnDisk(moment),
            Rate(moment, "Reads", moment.Traffic?.Reads),
            Rate(moment, "Writes", moment.Traffic?.Writes),
            moment.HasTraffic ? Errors(moment.CountErrors(NetworkTrends.RecentSpan)) : new("Errors", "–", NoGateway),
        ];
    }

    private static Figure Stored(NetworkMoment moment)
    {
        string value = moment.UserBytes is { } bytes ? Words.Bytes(bytes) : "–";
        Figure stored = new("Stored data", value, "before encoding", StoredHelp);
        if (moment.Room is not { } room)
            return stored;
        return stored with
        {
            Note = room.For(moment.CheapEncoding) is { } cheaper
                ? $"about {Words.Bytes(room.FullBytes)} more fits, or {Words.Bytes(cheaper)} if {moment.CheapEncoding.ToName()}"
                : $"about {Words.Bytes(room.FullBytes)} more fits",
            Exact = $"{StoredHelp}. There is room for about {room.Describe(static bytes => Words.Bytes(bytes))}.",
        };
    }

    private static Figure Errors(long count) =>
        new("Errors", Words.Number(count), "in the last hour", ErrorsHelp) { Link = count > 0 ? "status" : null };

    private static Figure Rate(NetworkMoment moment, string name, double? rate) => new(
        name, rate is { } known ? $"{Words.Rate(known)}/s" : "–", moment.HasGateway || rate is not null ? "at this server" : NoGateway,
        "Blobs and S3 objects, on average over the last ten seconds");

    private static Figure OnDisk(NetworkMoment moment)
    {
        long[] sizes = [.. (moment.Nodes?.Values ?? []).Select(static sign => sign.Report?.StoredBytes).OfType<long>()];
        return sizes.Length == 0
            ? new("On disk", "–", "no node reports it")
            : new(
                "On disk", Words.Bytes((ulong)sizes.Sum()), $"on {Words.Count(sizes.Length, "node")}",
                "Disk space that the nodes use, including deleted data that is not reclaimed yet");
    }
}
