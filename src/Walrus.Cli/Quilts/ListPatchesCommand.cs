using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Quilts;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;
using Walrus.Ledger.Accounts;

namespace Walrus.Cli.Quilts;

/// <summary><c>walrus list-patches-in-quilt QUILT_ID</c>: lists the files in a quilt.</summary>
internal static class ListPatchesCommand
{
    public static Command Create(CommandConsole console)
    {
        Argument<string> quilt = new Argument<string>("QUILT_ID") { Description = "The blob id of the quilt." }.AcceptBlobId();
        ReadPayment payment = new();
        Command command = new("list-patches-in-quilt", "Lists the files of a quilt.") { quilt };
        command.Aliases.Add("resolve-quilt");
        payment.AddTo(command);
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            BlobId id = BlobId.Parse(parsed.GetValue(quilt)!);
            LedgerInfo network = await gateway.Ledger.GetInfoAsync(cancellationToken);
            using Ed25519Account account = payment.LoadAccount(parsed);
            using QuiltCopy copy =
                await QuiltCopy.FetchAsync(id, payment.Open(parsed, gateway, account, console), network, cancellationToken);
            QuiltIndex index = copy.Index;
            return new Report(output => QuiltTable.Write(output, index, id), json => QuiltJson.WriteListing(json, id, index));
        });
    }
}
