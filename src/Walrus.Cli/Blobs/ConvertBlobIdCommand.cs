using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Blobs;

/// <summary><c>walrus convert-blob-id DECIMAL</c>: converts a blob id from the number that a ledger shows to its string form.</summary>
internal static class ConvertBlobIdCommand
{
    public static Command Create(CommandConsole console)
    {
        Argument<string> number = new Argument<string>("DECIMAL") { Description = "The blob id as a decimal number, as ledgers show it." }
            .Accept(static text => BlobId.TryParseLedgerNumber(text, out _), "a whole number below 2^256");
        Command command = new("convert-blob-id", "Converts a blob id from the decimal form to its text form.") { number };
        command.SetAction(parsed =>
        {
            _ = BlobId.TryParseLedgerNumber(parsed.GetValue(number)!, out BlobId id);
            console.Write(new Report(id), parsed.WantsJson());
            return ExitCodes.Done;
        });
        return command;
    }

    private sealed record Report(BlobId BlobId) : IReport
    {
        /// <inheritdoc/>
        public void WriteText(TextWriter output) => output.WriteLine(BlobId);

        /// <inheritdoc/>
        public void WriteJson(Utf8JsonWriter json) => json.WriteStringValue(BlobId.ToString());
    }
}
