using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Network;

/// <summary><c>walrus register</c>: buys space and registers a blob, for a client that uploads to the nodes itself.</summary>
internal static class RegisterCommand
{
    public static Command Create(CommandConsole console)
    {
        Option<string> blob =
            new("--blob-id") { Description = "The blob id, as `walrus encode` prints it.", HelpName = "ID", Required = true };
        Option<string> root =
            HashOption.Create("--root-hash", "Root of the Merkle tree over the sliver pairs, as `walrus encode` prints it.");
        Option<string> size = NumberOption.Create("--size", "BYTES", "Size of the blob before encoding.", 0, long.MaxValue);
        Option<string> epochs = NumberOption.Create("--epochs", "N", "Number of epochs to store the blob for.", 1, 1000);
        size.Required = epochs.Required = true;
        blob.AcceptBlobId();
        Option<string> deletable = Flag.Create("--deletable", "Let the owner delete the blob before its last epoch.");
        Command command = new("register", "Registers a blob for a client that uploads to the nodes itself.")
        {
            blob, root, size, epochs, deletable,
        };
        return command.Signs(console, async (account, parsed, cancellationToken) =>
        {
            Registration wanted = new(
                BlobId.Parse(parsed.GetValue(blob)!), parsed.Hash(root), parsed.Number(size, 0),
                (uint)parsed.Number(epochs, 0), parsed.Has(deletable));
            return ToReport(await wanted.SubmitAsync(account, cancellationToken));
        });
    }

    private static Report ToReport(Registered registered) => new(
        output => new FieldReport()
            .Add("object id", registered.Blob.Id.ToString())
            .Add("blob id", registered.Blob.BlobId.ToString())
            .Add("registered until", $"epoch {registered.Blob.Storage.End}")
            .Add("cost", HumanText.Wal(registered.Cost))
            .Add("transaction", registered.Transaction.ToString())
            .WriteText(output),
        json => new FieldReport()
            .Add("objectId", registered.Blob.Id.ToString())
            .Add("blobId", registered.Blob.BlobId.ToString())
            .Add("endEpoch", registered.Blob.Storage.End.Value)
            .Add("cost", (long)registered.Cost)
            .Add("txDigest", registered.Transaction.ToString())
            .WriteJson(json));
}
