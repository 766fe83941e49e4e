using System.Text.Json;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Storing;
using Walrus.Client.Text;

namespace Walrus.Cli.Storing;

/// <summary>The result for one file: a receipt, or a failure.</summary>
internal sealed record FileOutcome(string Path, StoreReceipt? Receipt, CommandFailedException? Failure)
{
    /// <summary>Returns the report if all files were stored.</summary>
    /// <exception cref="CommandFailedException">Some files were not stored. The stored files are printed first.</exception>
    public static IReport Report(
        IReadOnlyList<FileOutcome> outcomes, NetworkDetails network, string payer, CommandConsole console, bool asJson)
    {
        Report report = new(output => WriteText(output, outcomes, network, payer), json => WriteJson(json, outcomes));
        FileOutcome[] failed = [.. outcomes.Where(static outcome => outcome.Failure is not null)];
        if (failed.Length == 0)
            return report;
        if (outcomes.Count == 1)
            throw failed[0].Failure!;
        if (failed.Length < outcomes.Count)
            console.Write(report, asJson);
        foreach (FileOutcome outcome in failed)
        {
            console.Error.WriteLine($"Error: '{outcome.Path.Visible()}': {outcome.Failure!.Message.Visible()}");
            console.Error.WriteLine(outcome.Failure.Next);
        }

        throw new CommandFailedException(
            $"{failed.Length} of {outcomes.Count} files were not stored.", "Run the command again with these files only.");
    }

    /// <summary>Adds the human-readable description of a stored blob to a report.</summary>
    public static FieldReport Describe(FieldReport lines, StoreReceipt receipt, NetworkDetails network, string payer) => lines
        .Add("blob id", receipt.BlobId.ToString())
        .Add(receipt.SharedObject is null ? "object id" : "shared object id", (receipt.SharedObject ?? receipt.Object)?.ToString())
        .Add("stored until", HumanText.Start(network, receipt.EndEpoch))
        .Add(
            "cost",
            receipt.Object is null
                ? "nothing: another permanent copy lasts as long, so no blob object was created"
                : $"{HumanText.Wal(receipt.Cost)}, paid by {payer}");

    private static void WriteText(TextWriter output, IReadOnlyList<FileOutcome> outcomes, NetworkDetails network, string payer)
    {
        bool isFirst = true;
        foreach (FileOutcome outcome in outcomes.Where(static outcome => outcome.Receipt is not null))
        {
            if (!isFirst)
                output.WriteLine();
            isFirst = false;
            Describe(new FieldReport().Add("file", outcome.Path), outcome.Receipt!, network, payer).WriteText(output);
        }
    }

    private static void WriteJson(Utf8JsonWriter json, IReadOnlyList<FileOutcome> outcomes)
    {
        json.WriteStartArray();
        foreach (FileOutcome outcome in outcomes)
        {
            json.WriteStartObject();
            json.WritePropertyName("blobStoreResult");
            if (outcome.Receipt is { } receipt)
                receipt.Answer.WriteTo(json);
            else
                WriteFailure(json, outcome.Failure!);
            json.WriteString("path", outcome.Path);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static void WriteFailure(Utf8JsonWriter json, CommandFailedException failure)
    {
        json.WriteStartObject();
        json.WriteStartObject("error");
        json.WriteNull("blobId");
        json.WriteString("failurePhase", "store");
        json.WriteString("errorMsg", failure.Message);
        json.WriteEndObject();
        json.WriteEndObject();
    }
}
