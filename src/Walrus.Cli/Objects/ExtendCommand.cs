using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;
using Command = System.CommandLine.Command;

namespace Walrus.Cli.Objects;

/// <summary><c>walrus extend</c>: buys more epochs for a blob.</summary>
internal static class ExtendCommand
{
    public static Command Create(CommandConsole console)
    {
        Option<string> blob = SharedOptions.BlobObject();
        Option<string> epochs = NumberOption.Create("--epochs-extended", "N", "Number of epochs to add.", 1, uint.MaxValue);
        epochs.Required = true;
        Option<string> shared = Flag.Create("--shared", "Extend a shared blob, which pays from its own funds.");
        return new Command("extend", "Buys more epochs for a blob.") { blob, epochs, shared }
            .Signs(console, async (session, parsed, cancellationToken) =>
            {
                ObjectId id = ObjectId.Parse(parsed.GetValue(blob)!);
                uint count = (uint)parsed.Number(epochs, 0);
                NetworkDetails network = await session.Gateway.Ledger.GetDetailsAsync(cancellationToken);
                TransactionEffects effects = await (parsed.Has(shared)
                    ? ExtendSharedAsync(session, id, count, cancellationToken)
                    : ExtendOwnAsync(session, id, count, cancellationToken));
                return ToReport(id, effects, count, network);
            });
    }

    private static async Task<TransactionEffects> ExtendOwnAsync(
        AccountSession session, ObjectId id, uint epochs, CancellationToken cancellationToken)
    {
        try
        {
            return await session.SubmitAsync([new ExtendBlob(id, epochs)], cancellationToken);
        }
        catch (TransactionAbortedException ex) when (ex.Reason == Reason.ENotOwner)
        {
            throw new CommandFailedException(
                $"The blob object is shared, or belongs to another account ({ex.Reason}).",
                $"{LedgerFailure.Spent(ex)} To extend a shared blob, use --shared. For another account, use --wallet.");
        }
    }

    private static async Task<TransactionEffects> ExtendSharedAsync(
        AccountSession session, ObjectId id, uint epochs, CancellationToken cancellationToken)
    {
        try
        {
            return await session.SubmitAsync([new ExtendSharedBlob(id, epochs)], cancellationToken);
        }
        catch (TransactionAbortedException ex) when (ex.Reason == Reason.EInsufficientBalance)
        {
            throw new CommandFailedException(
                $"The shared blob does not have enough funds ({ex.Reason}).",
                $"{LedgerFailure.Spent(ex)} Add funds: walrus fund-shared-blob --shared-blob-obj-id {id} --amount WAL");
        }
    }

    private static Report ToReport(ObjectId id, TransactionEffects effects, uint epochs, NetworkDetails network) => new(
        output => new FieldReport()
            .Add("object id", id.ToString())
            .Add("stored until", HumanText.Start(network, effects.Event<StorageExtended>().EndEpoch))
            .Add("cost", HumanText.Wal(effects.Event<StorageExtended>().Cost + effects.Cost.Other))
            .WriteText(output),
        json => new FieldReport().Add("epochsExtended", (long)epochs).WriteJson(json));
}
