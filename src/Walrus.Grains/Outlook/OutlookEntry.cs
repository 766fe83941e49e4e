using Walrus.Core.Identifiers;

namespace Walrus.Grains.Outlook;

/// <summary>A part of the process that has something which can run out. Register it as a singleton of this interface.</summary>
internal interface IOutlookSource
{
    /// <summary>A job calls this periodically, once the ledger has caught up. An exception shows as a failure of that job.</summary>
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
}

/// <summary>One thing that can run out. Anyone may read its strings, so they name no paths, buckets or private URLs.</summary>
/// <param name="Kind">What it is.</param>
/// <param name="Name">Stable and unique within the kind, such as <c>s3</c>. Metrics use it as a label.</param>
/// <param name="Title">The subject of a sentence, such as "S3's account". The kind supplies the verb.</param>
/// <param name="State">A sentence with today's figures, such as "12 WAL left."</param>
internal sealed record OutlookEntry(OutlookKind Kind, string Name, string Title, string State)
{
    /// <summary>When it runs out, on the network's clock, if the source can compute that. A past date means that it has.</summary>
    public DateTimeOffset? RunsOut { get; init; }

    /// <summary>The bytes, FROST or gas left. The outlook keeps its history and forecasts a date. The earlier date counts.</summary>
    public double? Left { get; init; }

    /// <summary>The account whose balance is <see cref="Left"/>. Only its payments for storage and fees then enter the history.</summary>
    public Address? Account { get; init; }

    /// <summary>Whether it is too early for a forecast.</summary>
    public bool LacksHistory { get; init; }

    /// <summary>A sentence on what happens then, such as "Objects expire after that."</summary>
    public string? Consequence { get; init; }

    /// <summary>A sentence on what to do.</summary>
    public string? Remedy { get; init; }

    /// <summary>The command that applies the remedy.</summary>
    public string? Command { get; init; }

    /// <summary>Whether it needs attention now, whatever the date.</summary>
    public bool IsAtRisk { get; init; }

    /// <summary>Whether stored data is lost when it runs out.</summary>
    public bool LosesData { get; init; }

    /// <summary>False if only somebody else can fix it. It then never affects health.</summary>
    public bool IsForOperator { get; init; } = true;
}
