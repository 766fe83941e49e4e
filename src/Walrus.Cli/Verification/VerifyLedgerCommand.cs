using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Auditing;
using Walrus.Core;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Stores;
using Walrus.Storage;
using Walrus.Storage.Journals;

namespace Walrus.Cli.Verification;

/// <summary>
/// <c>walrus verify ledger DIR|URL</c>: replays a ledger from its genesis, or from the signed snapshot at which its journal begins, and
/// compares it with the checkpoints that its committees signed.
/// </summary>
internal static class VerifyLedgerCommand
{
    public static Command Create(CommandConsole console)
    {
        Argument<string> source = new("DIR|URL") { Description = "Data folder of a server, its folder 'ledger', or the URL of a gateway." };
        Option<string> genesis =
            new("--genesis") { Description = "File with the genesis that the ledger must begin with.", HelpName = "FILE" };
        Command command =
            new("ledger", "Replays the kept ledger, and checks headers, signatures, certificates, checkpoints and invariants.")
            {
                source, genesis,
            };
        command.SetAction(parsed => Gateway.Run(async cancellationToken =>
        {
            Genesis? expected = parsed.GetValue(genesis) is { } path ? EvidenceFiles.ReadGenesis(path) : null;
            LedgerAuditReport report = await VerifyAsync(console, parsed.GetValue(source)!, expected, cancellationToken);
            console.Write(new Verdict(Summarize(report), ToReport(report)), parsed.WantsJson());
        }));
        return command;
    }

    private static async Task<LedgerAuditReport> VerifyAsync(
        CommandConsole console, string source, Genesis? expected, CancellationToken cancellationToken)
    {
        try
        {
            if (NetworkOptions.Find(source) is not { } url)
                return await FolderLedger.VerifyAsync(source, expected, console, cancellationToken);
            using Gateway gateway = new(url, console.Network);
            return await GatewayLedger.VerifyAsync(gateway.Ledger, expected, console, cancellationToken);
        }
        catch (ProtocolException exception)
        {
            throw new CommandFailedException(exception.Message, "The ledger is not valid: do not rely on it.");
        }
        catch (StateStoreException ex)
        {
            throw new CommandFailedException(ex.Message, "Set TMPDIR (TMP on Windows) to a folder with room for the ledger's state.");
        }
        catch (JournalPrunedException)
        {
            throw new CommandFailedException("The server has pruned its journal during the check.", "Run the command again.");
        }
        catch (StorageException exception)
        {
            throw new CommandFailedException(exception.Message, "The journal cannot be read to its end. Restore it from a backup.");
        }
    }

    private static string Summarize(LedgerAuditReport report) => report.SnapshotHeight is { } height
        ? $"The ledger is valid from the signed snapshot at block {height} on. Earlier blocks are no longer kept, and were not replayed."
        : "The ledger is valid.";

    private static FieldReport ToReport(LedgerAuditReport report) => new FieldReport()
        .Add("networkId", report.Network.ToString())
        .Add("height", (long)report.Height)
        .Add("hash", "0x" + report.Hash)
        .Add("epoch", report.Epoch.Value)
        .Add("snapshotHeight", (long?)report.SnapshotHeight)
        .Add("blocks", (long)report.Blocks)
        .Add("transactions", (long)report.Transactions)
        .Add("epochChanges", (long)report.Turns)
        .Add("handoversVerified", (long)report.Handovers)
        .Add("checkpointHeight", (long?)report.CheckpointHeight)
        .Add("stateHash", "0x" + report.StateHash);
}
