using System.Globalization;
using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Core.Parameters;

namespace Walrus.Cli.Information;

/// <summary>One part of what <c>walrus info</c> tells.</summary>
/// <param name="Name">As users type it.</param>
/// <param name="Key">Its name in JSON.</param>
/// <param name="WriteText">Writes it as text.</param>
/// <param name="WriteJson">Writes its fields into the object that is open.</param>
internal sealed record InfoSection(
    string Name, string Key, Action<TextWriter, NetworkDetails> WriteText, Action<Utf8JsonWriter, NetworkDetails> WriteJson)
{
    /// <summary>Sections that are shown unless one is named.</summary>
    public static readonly IReadOnlyList<InfoSection> Usual = [EpochInfo.Section, SizeInfo.Storage, SizeInfo.Sizes, PriceInfo.Section];

    /// <summary>All that can be shown together.</summary>
    public static readonly IReadOnlyList<InfoSection> All = [.. Usual, CommitteeInfo.Section, CommitteeInfo.Faults];

    /// <summary>All that can be named.</summary>
    public static readonly IReadOnlyList<InfoSection> Named =
    [
        .. All,
        new("coin", "coinInfo", static (output, _) => output.WriteLine("WAL"), static (json, _) => json.WriteString("coinType", "WAL")),
    ];

    /// <summary>The report of one section: its fields alone.</summary>
    public IReport Alone(NetworkDetails network) => new Report(output => WriteText(output, network), json =>
    {
        json.WriteStartObject();
        WriteJson(json, network);
        json.WriteEndObject();
    });

    /// <summary>The report of several sections, each under its name.</summary>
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

/// <summary>The current epoch. Times and durations in JSON have the form that the official command gives them.</summary>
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

/// <summary>How large the network is, and how large blobs may be.</summary>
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
            .Add("storage unit", HumanText.Size((ulong)RedStuffParameters.StorageUnit))
            .Add("largest blob", HumanText.Size((ulong)Gateway.ParametersOf(network.Info).MaxBlobSize))
            .Add("largest file in a quilt", HumanText.Size((ulong)MaxInQuilt(Gateway.ParametersOf(network.Info))))
            .WriteText(output),
        static (json, network) => new FieldReport()
            .Add("storageUnitSize", RedStuffParameters.StorageUnit)
            .Add("maxBlobSize", Gateway.ParametersOf(network.Info).MaxBlobSize)
            .Add("maxBlobSizeInQuilt", MaxInQuilt(Gateway.ParametersOf(network.Info)))
            .WriteFields(json));

    /// <summary>All columns but the one of the index; name and tags of the file lie there as well.</summary>
    private static long MaxInQuilt(RedStuffParameters parameters) =>
        (long)(parameters.SecondarySymbols - 1) * parameters.PrimarySymbols * RedStuffParameters.MaxSymbolSize;
}
