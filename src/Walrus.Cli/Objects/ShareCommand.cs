using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;
using Command = System.CommandLine.Command;

namespace Walrus.Cli.Objects;

/// <summary>
/// <c>walrus share</c> and <c>walrus fund-shared-blob</c>: manage shared blobs, which have no owner and are extended from funds that any
/// account can add to.
/// </summary>
internal static class ShareCommand
{
    public static Command CreateShare(CommandConsole console)
    {
        Option<string> blob = SharedOptions.BlobObject();
        Option<string> amount = WalOption.Create("--amount", "WAL to fund the blob with.");
        return new Command("share", "Makes a blob public for good: any account can extend it, and it cannot be deleted.") { blob, amount }
            .Signs(console, async (session, parsed, cancellationToken) =>
            {
                ulong? funds = parsed.Frost(amount);
                TransactionBuilder transaction =
                    new TransactionBuilder().Add(new ShareBlob(ObjectId.Parse(parsed.GetValue(blob)!)), out ObjectArgument shared);
                if (funds is { } frost)
                    transaction.Add(new FundSharedBlob(shared, frost));
                TransactionEffects effects = await session.SubmitAsync(transaction, cancellationToken);
                string id = effects.Event<BlobShared>().SharedObjectId.ToString();
                return new Report(
                    output => new FieldReport().Add("shared object id", id).Add("funds", HumanText.Wal(funds ?? 0)).WriteText(output),
                    json => new FieldReport().Add("sharedBlobObjectId", id).Add("amount", (long?)funds).WriteJson(json));
            });
    }

    public static Command CreateFund(CommandConsole console)
    {
        Option<string> shared =
            new Option<string>("--shared-blob-obj-id") { Description = "The shared blob object.", HelpName = "ID", Required = true }
                .AcceptObjectId();
        Option<string> amount = WalOption.Create("--amount", "WAL to add.");
        amount.Required = true;
        return new Command("fund-shared-blob", "Adds WAL to the funds from which a shared blob is extended.") { shared, amount }
            .Signs(console, async (session, parsed, cancellationToken) =>
            {
                ulong frost = parsed.Frost(amount)!.Value;
                await session.SubmitAsync([new FundSharedBlob(ObjectId.Parse(parsed.GetValue(shared)!), frost)], cancellationToken);
                return new Report(output => output.WriteLine($"Added: {HumanText.Wal(frost)}"), json =>
                    new FieldReport().Add("amount", (long)frost).WriteJson(json));
            });
    }
}
