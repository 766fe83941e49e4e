using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;

namespace Walrus.Cli.Objects;

/// <summary><c>walrus list-blobs</c>: lists the blob objects that an account owns.</summary>
internal static class ListBlobsCommand
{
    public static Command Create(CommandConsole console)
    {
        Option<string> expired = Flag.Create("--include-expired", "List expired blobs, too.");
        return new Command("list-blobs", "Lists the blobs that the account owns.") { expired }
            .Signs(console, async (session, parsed, cancellationToken) =>
            {
                NetworkDetails network = await session.Gateway.Ledger.GetDetailsAsync(cancellationToken);
                List<LedgerBlob> blobs = [];
                await foreach (LedgerBlob blob in session.Owned.GetBlobsAsync(cancellation: cancellationToken))
                {
                    if (parsed.Has(expired) || !blob.IsOver(network))
                        blobs.Add(blob);
                }

                if (blobs.Count == 0)
                    console.Error.WriteLine($"Note: account {session.Account.Address} owns no blobs.");
                // List the blobs that expire soonest first.
                blobs = [.. blobs.OrderBy(static blob => blob.Storage.End)
                    .ThenBy(static blob => blob.BlobId.ToString(), StringComparer.Ordinal)];
                return new Report(output => WriteText(output, blobs, network), json => BlobObjects.WriteJson(json, blobs));
            });
    }

    private static void WriteText(TextWriter output, List<LedgerBlob> blobs, NetworkDetails network)
    {
        if (blobs.Count > 0)
            BlobObjects.WriteText(output, blobs, network);
    }
}
