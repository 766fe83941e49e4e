using Walrus.Core.Identifiers;

namespace Walrus.Runtime.Operations.Outlook;

/// <summary>A component with a resource that can run out. Register it as a singleton of this interface.</summary>
internal interface IOutlookSource
{
    /// <summary>
    /// Returns the component's outlook entries. A job calls this periodically once the ledger has caught up, and reports any exception as
    /// its own failure.
    /// </summary>
    ValueTask<IReadOnlyList<OutlookEntry>> ReadOutlookAsync(CancellationToken cancellationToken);
}

internal enum OutlookKind
{
    Disk,
    Capacity,
    Account,
    Gas,
    Renewals,
    Site,
    Collection,
    Endowment,
    Challenge,
    Repair,
    Handover,
    Webhook,
    Backup,
    Quota,
    Key,
    Setting,
}

/// <summary>A resource that can run out. The strings are public, so they must not contain paths, bucket names or private URLs.</summary>
/// <param name="Kind">The kind of resource.</param>
/// <param name="Name">A stable name that is unique within the kind, such as <c>s3</c>. Metrics use it as a label.</param>
/// <param name="Title">The subject of a sentence, such as "S3's account". The kind supplies the verb.</param>
/// <param name="State">A sentence with the current figures, such as "12 WAL left."</param>
internal sealed record OutlookEntry(OutlookKind Kind, string Name, string Title, string State)
{
    /// <summary>
    /// The network time at which the resource runs out, if the source can compute it. A past time means that it has run out.
    /// </summary>
    public DateTimeOffset? RunsOut { get; init; }

    /// <summary>
    /// The remaining bytes, FROST or gas. The outlook forecasts a date from the history of this value, and uses that date if it is earlier
    /// than the source's date.
    /// </summary>
    public double? Left { get; init; }

    /// <summary>
    /// The account whose balance is <see cref="Left"/>. If set, the history records only the account's payments for storage and fees.
    /// </summary>
    public Address? Account { get; init; }

    /// <summary>Whether <see cref="Left"/> is space for slivers, whose use depends on the encoding.</summary>
    public bool HoldsSlivers { get; init; }

    /// <summary>Whether it is too early for a forecast.</summary>
    public bool LacksHistory { get; init; }

    /// <summary>A sentence that describes the effect of running out, such as "Objects expire after that."</summary>
    public string? Consequence { get; init; }

    /// <summary>A sentence that describes how to fix the problem.</summary>
    public string? Remedy { get; init; }

    /// <summary>The command that applies the remedy.</summary>
    public string? Command { get; init; }

    /// <summary>Whether the resource needs attention now, regardless of the date.</summary>
    public bool IsAtRisk { get; init; }

    /// <summary>Whether stored data is lost when it runs out.</summary>
    public bool LosesData { get; init; }

    /// <summary>Whether the operator can fix the problem. If false, the entry never affects health.</summary>
    public bool IsForOperator { get; init; } = true;
}
