using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;

namespace Walrus.Cli.S3;

/// <summary><c>walrus s3 delete-version</c>: deletes a version that undo keeps from S3's own requests.</summary>
internal static class DeleteVersionCommand
{
    public static Command Create(CommandConsole console)
    {
        Argument<string> target = ObjectPath.CreateArgument();
        Option<string> id = new("--version-id")
        {
            Description = "The version or delete marker, as `mc ls --versions` shows it.",
            HelpName = "ID",
            Required = true,
        };
        Option<string> yes = SharedOptions.Yes();
        Command command = new("delete-version", "Deletes a version for good, even if undo keeps it. Needs the root key.")
            { target, id, yes };
        return command.Calls(console, async (s3, parsed, cancellationToken) =>
        {
            (string bucket, string key) = ObjectPath.Split(parsed.GetRequiredValue(target));
            string version = parsed.GetRequiredValue(id);

            // A script needs no --yes, because it has named the one version that it means.
            bool asks = console.ReadAnswer is not null && !parsed.Has(yes);
            if (asks && !console.Ask($"No rewind can bring this version of '{key}' back. Delete it?"))
                throw new CommandFailedException("The deletion was not confirmed.", "Nothing was changed.");

            await s3.DeleteVersionAsync(bucket, key, version, cancellationToken);
            return new FieldReport().Add("bucket", bucket).Add("key", key).Add("deleted", version);
        });
    }
}
