using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Ledger.Accounting;

namespace Walrus.Cli.Storing;

/// <summary>The size and cost of storing a blob.</summary>
/// <param name="Path">The path as the user entered it.</param>
/// <param name="Size">The file's size in bytes.</param>
/// <param name="EncodedSize">The number of bytes that the network would store.</param>
/// <param name="Cost">The cost of storage and writing, in FROST.</param>
/// <param name="Fee">The estimated transaction fees in FROST, or null if the network charges none.</param>
internal sealed record DryRun(string Path, BlobId BlobId, ulong Size, ulong EncodedSize, ulong Cost, ulong? Fee)
{
    private EncodingType Encoding { get; init; }

    /// <summary>Computes the size and cost without sending anything.</summary>
    public static DryRun Of(
        string path, IBlobSource source, EncodingType encoding, LedgerInfo network, uint epochs, CommandConsole console)
    {
        using ProgressLine? progress = ProgressLine.Start(console, "Computing the blob id", source.Length);
        BlobEncoder encoder = new(Gateway.ParametersOf(network)) { EncodingType = encoding };
        VerifiedBlobMetadata metadata = encoder.ComputeMetadata(source, Work.Options(progress));
        ulong encoded = (ulong)metadata.Parameters.EncodedLength(source.Length, encoding);
        ulong cost = Pricing.Storage(network.StoragePrice, encoded, epochs) + Pricing.WriteFee(network.WritePrice, encoded);
        return new DryRun(path, metadata.BlobId, (ulong)source.Length, encoded, cost, network.Fees?.StoreFee.Value) { Encoding = encoding };
    }

    public static Report Report(IReadOnlyList<DryRun> runs) => new(
        output =>
        {
            TextTable table = new("FILE", "BLOB ID", "SIZE", "ENCODED", "COST");
            foreach (DryRun run in runs)
                table.Add(
                    run.Path, run.BlobId.ToString(), HumanText.Size(run.Size), HumanText.Size(run.EncodedSize),
                    HumanText.Wal(run.Cost + (run.Fee ?? 0)));
            table.WriteTo(output);
        },
        json =>
        {
            json.WriteStartArray();
            foreach (DryRun run in runs)
                run.WriteJson(json);
            json.WriteEndArray();
        });

    public void WriteJson(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteString("path", Path);
        json.WriteString("blobId", BlobId.ToString());
        json.WriteNumber("unencodedSize", Size);
        json.WriteNumber("encodedSize", EncodedSize);
        json.WriteNumber("storageCost", Cost);
        if (Fee is { } fee)
            json.WriteNumber("fee", fee);
        json.WriteString("encodingType", Encoding.ToString());
        json.WriteEndObject();
    }
}
