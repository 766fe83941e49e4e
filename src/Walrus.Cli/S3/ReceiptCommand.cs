using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Slivers;
using Walrus.Client.S3;

namespace Walrus.Cli.S3;

/// <summary><c>walrus s3 receipt</c>: saves the proofs that a locked version is stored in permanent blobs.</summary>
internal static class ReceiptCommand
{
    public static Command Create(CommandConsole console)
    {
        Argument<string> name = ObjectPath.CreateArgument();
        Option<string> version = new("--version-id") { Description = "The version; the latest if not given.", HelpName = "ID" };
        Option<string> file =
            new Option<string>("--out") { Description = "File to write.", HelpName = "FILE", Required = true }.AcceptOutputPath();
        Command command = new("receipt", "Saves a proof that a version in compliance mode cannot be deleted.") { name, version, file };
        return command.Calls(console, async (s3, parsed, cancellationToken) =>
        {
            (string bucket, string key) = ObjectPath.Split(parsed.GetRequiredValue(name));
            using OutputFile output = new(parsed.GetRequiredValue(file));
            S3ReceiptBody receipt = await s3.GetReceiptAsync(bucket, key, parsed.GetValue(version), cancellationToken);
            await JsonSerializer.SerializeAsync(output.Stream, receipt, S3Json.Default.S3ReceiptBody, cancellationToken);
            output.Finish();
            return new FieldReport().Add("receipt", parsed.GetValue(file)).Add("versionId", receipt.VersionId)
                .Add("blobs", receipt.Proofs.Length);
        });
    }
}
