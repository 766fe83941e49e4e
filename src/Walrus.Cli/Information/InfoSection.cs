using System.Globalization;
using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Parameters;

namespace Walrus.Cli.Information;

/// <summary>One section of the output of <c>walrus info</c>.</summary>
/// <param name="Name">The section's name on the command line.</param>
/// <param name="Key">The section's name in JSON.</param>
/// <param name="WriteText">Writes the section as text.</param>
/// <param name="WriteJson">Writes the section's fields to the current JSON object.</param>
internal sealed record InfoSection(
    string Name, string Key, Action<TextWriter, NetworkDetails> WriteText, Action<Utf8JsonWriter, NetworkDetails> WriteJson)
{
    /// <summary>The sections that are shown by default.</summary>
    public static readonly IReadOnlyList<InfoSection> Usual = [EpochInfo.Section, SizeInfo.Storage, SizeInfo.Sizes, PriceInfo.Section];

    /// <summary>The sections that <c>walrus info all</c> shows.</summary>
    public static readonly IReadOnlyList<InfoSection> All = [.. Usual, CommitteeInfo.Section, CommitteeInfo.Faults];

    /// <summary>The sections that can be selected by name.</summary>
    public static readonly IReadOnlyList<InfoSection> Named =
    [
        .. All,
        new("coin", "coinInfo", static (output, _) => output.WriteLine("WAL"), static (json, _) => json.WriteString("coinType", "WAL")),
    ];

    /// <summary>Creates a report that contains only this section's fields.</summary>
    public IReport Alone(NetworkDetails network) => new Report(output => WriteText(output, network), json =>
    {
        json.WriteStartObject();
        WriteJson(json, network);
        json.WriteEndObject();
    });

    /// <summary>Creates a report of several sections, each under its own name.</summary>
    public static IReport Together(IReadOnlyList<InfoSection> sections, NetworkDetails network) => new Report(
        output =>
        {
            foreach (InfoSection section in sections)
            {
                if (section != sections[0])
                    output.WriteLine();
                output.WriteLine(section.Name.ToUpperInvariant());
                section.WriteText(output, network);
            }
        },
        json =>
        {
            json.WriteStartObject();
            foreach (InfoSection section in sections)
            {
                json.WriteStartObject(section.Key);
                section.WriteJson(json, network);
                json.WriteEndObject();
            }

            json.WriteEndObject();
        });
}

/// <summary>The info section for the current epoch. Times and durations in JSON use the same format as the official CLI.</summary>
internal static class EpochInfo
{
    public static readonly InfoSection Section = new(
        "epoch",
        "epochInfo",
        static (output, network) => new FieldReport()
            .Add("current epoch", network.Info.Epoch.Value)
            .Add("began", network.EpochStart is { } start ? HumanText.Time(start) : "the storage nodes are still taking over their shards")
            .Add("ends", $"about {HumanText.Time(network.EstimateStart(network.Info.Epoch.Plus(1)))}")
            .Add("duration", HumanText.Duration(network.EpochDuration))
            .Add("longest lifetime", $"{network.Info.MaxEpochsAhead} epochs")
            .WriteText(output),
        static (json, network) =>
        {
            json.WriteNumber("currentEpoch", network.Info.Epoch.Value);
            json.WriteStartObject("startOfCurrentEpoch");
            if (network.EpochStart is { } start)
                json.WriteString("DateTime", start.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture));
            else
                json.WriteString("Message", "The storage nodes are still taking over their shards.");
            json.WriteEndObject();
            json.WriteStartObject("epochDuration");
            json.WriteNumber("secs", network.EpochDuration.Ticks / TimeSpan.TicksPerSecond);
            json.WriteNumber("nanos", network.EpochDuration.Ticks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick);
            json.WriteEndObject();
            json.WriteNumber("maxEpochsAhead", network.Info.MaxEpochsAhead);
        });
}

/// <summary>The info sections for the network's size and the maximum blob size.</summary>
internal static class SizeInfo
{
    public static readonly InfoSection Storage = new(
        "storage",
        "storageInfo",
        static (output, network) =>
            new FieldReport().Add("shards", network.Info.Shards).Add("storage nodes", network.Members.Length).WriteText(output),
        static (json, network) =>
            new FieldReport().Add("nShards", network.Info.Shards).Add("nNodes", network.Members.Length).WriteFields(json));

    public static readonly InfoSection Sizes = new(
        "size",
        "sizeInfo",
        static (output, network) => new FieldReport()
            .Add("storage unit", HumanText.Size(RedStuffParameters.StorageUnit))
            .Add("largest blob", HumanText.Size(Gateway.ParametersOf(network.Info).MaxBlobSize))
            .Add("largest file in a quilt", HumanText.Size(MaxInQuilt(Gateway.ParametersOf(network.Info))))
            .WriteText(output),
        static (json, network) => new FieldReport()
            .Add("storageUnitSize", RedStuffParameters.StorageUnit)
            .Add("maxBlobSize", Gateway.ParametersOf(network.Info).MaxBlobSize)
            .Add("maxBlobSizeInQuilt", MaxInQuilt(Gateway.ParametersOf(network.Info)))
            .WriteFields(json));

    /// <summary>
    /// Returns the maximum size of a file in a quilt, including its name and tags. It can use every column except the index column.
    /// </summary>
    private static long MaxInQuilt(RedStuffParameters parameters) =>
        (long)(parameters.SecondarySymbols - 1) * parameters.PrimarySymbols * RedStuffParameters.MaxSymbolSize;
}
