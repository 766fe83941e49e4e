using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Accounting;

namespace Walrus.Cli.Information;

/// <summary>The info section for storage prices.</summary>
internal static class PriceInfo
{
    public static readonly InfoSection Section = new("price", "priceInfo", WriteText, WriteJson);

    /// <summary>Returns the blob sizes for the example prices: about 1/1000 and 1/30 of the maximum size, and the maximum size.</summary>
    private static IEnumerable<long> Examples(RedStuffParameters parameters)
    {
        long small = (long)System.Numerics.BitOperations.RoundUpToPowerOf2((ulong)parameters.MaxBlobSize) / 1024;
        return [small, 32 * small, parameters.MaxBlobSize];
    }

    private static void WriteText(TextWriter output, NetworkDetails network)
    {
        RedStuffParameters parameters = Gateway.ParametersOf(network.Info);
        new FieldReport()
            .Add("storage", $"{HumanText.Wal(network.Info.StoragePrice)} per MiB of encoded size and epoch")
            .Add("writing", $"{HumanText.Wal(network.Info.WritePrice)} per MiB of encoded size, once")
            .Add("fees", network.Info.Fees is { } fees ? $"about {HumanText.Wal(fees.StoreFee)} per store now" : null)
            .WriteText(output);
        TextTable table = new("BLOB", "ENCODED", "STORAGE PER EPOCH");
        foreach (long size in Examples(parameters))
            table.Add(
                HumanText.Size(size), HumanText.Size(parameters.EncodedLength(size)),
                HumanText.Wal(PriceOf(size, parameters, network)));
        table.WriteTo(output);
    }

    private static void WriteJson(Utf8JsonWriter json, NetworkDetails network)
    {
        RedStuffParameters parameters = Gateway.ParametersOf(network.Info);
        json.WriteNumber("storagePricePerUnitSize", network.Info.StoragePrice);
        json.WriteNumber("writePricePerUnitSize", network.Info.WritePrice);
        if (network.Info.Fees is { } fees)
            json.WriteNumber("storeFee", fees.StoreFee.Value);
        json.WriteStartArray("encodingDependentPriceInfo");
        json.WriteStartObject();
        long marginal = RedStuffParameters.StorageUnit;
        while (marginal > parameters.MaxBlobSize)
            marginal /= 4;
        long metadata = CommitteeInfo.MetadataSize(parameters);
        json.WriteNumber("marginalSize", marginal);
        json.WriteNumber("metadataPrice", Pricing.PerEpoch(network.Info.StoragePrice, (ulong)metadata));
        json.WriteNumber(
            "marginalPrice", Pricing.PerEpoch(network.Info.StoragePrice, (ulong)(parameters.EncodedLength(marginal) - metadata)));
        json.WriteStartArray("exampleBlobs");
        foreach (long size in Examples(parameters))
        {
            json.WriteStartObject();
            json.WriteNumber("unencodedSize", size);
            json.WriteNumber("encodedSize", parameters.EncodedLength(size));
            json.WriteNumber("price", PriceOf(size, parameters, network));
            json.WriteString("encodingType", nameof(EncodingType.RS2));
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteString("encodingType", nameof(EncodingType.RS2));
        json.WriteEndObject();
        json.WriteEndArray();
    }

    private static ulong PriceOf(long size, RedStuffParameters parameters, NetworkDetails network) =>
        Pricing.PerEpoch(network.Info.StoragePrice, (ulong)parameters.EncodedLength(size));
}
