using System.CommandLine;
using System.Globalization;
using System.Numerics;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;

namespace Walrus.Cli.Evm;

/// <summary><c>walrus evm order</c>: pays the gateway's keeper, uploads to it, and waits until it has proven the storage.</summary>
internal static class OrderCommand
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    public static Command Create(CommandConsole console)
    {
        Option<string> token = EvmOptions.Token(), yes = SharedOptions.Yes();
        Option<string> duration = EvmOptions.Duration("--for", "How long to store them; as long as can be proven if not given.");
        Option<string> limit = EvmOptions.Number("--max-amount", "Maximum price, in the token's smallest units.");
        Option<string> resume = EvmOptions.OrderId("--resume", "Continue this order, which is already paid.");
        Command command = new("order", "Pays the gateway's keeper to store blobs.") { token, duration, limit, resume, yes };
        BlobChoice choice = new(command);
        return command.OnChain(console, signs: true, async (session, parsed) =>
        {
            using WalrusClient walrus = new(session.Gateway.Uploads, new WalrusClientOptions());
            ChosenBlobs blobs = await choice.ReadAsync(session, walrus, parsed);
            EscrowContract escrow = (await session.OpenAsync(escrow: null)).Escrow;
            Order order;
            if (Hex.FindWord(parsed.GetValue(resume)) is { } id)
            {
                order = await RefundCommand.FindAsync(session, escrow, id, (await session.Keeper.DescribeAsync()).FirstBlock);
            }
            else
            {
                order = await QuoteAsync(session, blobs, parsed.AddressOf(token) ?? default, parsed.SecondsOf(duration));
                if (order.Amount > parsed.NumberOf(limit))
                    throw new CommandFailedException("The price is above --max-amount.", "Nothing was spent.");
                // A token may take a fee, which changes the order's amount and so its id.
                if (order.Token.IsZero)
                    console.Error.WriteLine($"If this is interrupted after the payment, continue with --resume {Hex.Of(order.Id)}.");
                ContractCall call = escrow.Place(order, blobs.Contents.ToBytes());
                Receipt paid = await session.PayAsync(escrow, order.Token, order.Amount, call, parsed.Has(yes));
                order = Order.ReadEvent(escrow.EventOf(paid, EscrowContract.Ordered).Data).Terms;
            }

            await CompleteAsync(session, walrus, escrow, order, blobs);
            return new FieldReport()
                .Add("order", Hex.Of(order.Id)).Add("root", Hex.Of(order.Root)).Add("until", EvmSession.Date(order.Until))
                .Add("amount", $"{order.Amount}").Add("blobs", [.. blobs.Blobs.Select(static blob => $"{blob.Id}")]);
        });
    }

    private static async Task<Order> QuoteAsync(EvmSession session, ChosenBlobs blobs, EvmAddress token, ulong? seconds)
    {
        KeeperQuoteBody quote = await session.Keeper.QuoteAsync(blobs.Sizes, token, seconds);
        var amount = BigInteger.Parse(quote.Amount, CultureInfo.InvariantCulture);
        session.Console.Error.WriteLine(
            $"Storing {HumanText.Count(blobs.Blobs.Length, "blob")} until {EvmSession.Date(quote.Until)} "
            + $"costs {EvmSession.Money(amount, token)}.");
        return new Order(
            session.Account, EvmAddress.Parse(quote.Keeper), token, amount, blobs.Root, quote.Size, quote.Until, quote.Deadline);
    }

    /// <summary>Only the chain can say that the order is settled.</summary>
    private static async Task CompleteAsync(EvmSession session, WalrusClient walrus, EscrowContract escrow, Order order, ChosenBlobs blobs)
    {
        string id = Hex.Of(order.Id);
        string next = $"Continue with --resume {id}. "
            + $"After {EvmSession.Date(order.Deadline)}, `walrus evm refund --order {id}` returns the money.";
        session.Console.Error.WriteLine($"Order {id} is paid. The keeper starts when its block is final.");
        try
        {
            while (await escrow.GetStateAsync(order.Id, session.Cancellation) != OrderState.Settled)
            {
                KeeperOrderBody? progress = await session.Keeper.FindOrderAsync(order.Id);
                if (progress is { State: "declined" })
                    throw new CommandFailedException($"The keeper has declined the order: {progress.Reason}.", next);
                if ((await session.Chain.GetNextBlockAsync(session.Cancellation)).Time > order.Deadline)
                    throw new CommandFailedException("The order's deadline has passed.", next);
                await UploadAsync(session, walrus, order.Id, blobs, progress?.Missing ?? []);
                await Task.Delay(Pause, session.Console.Clock, session.Cancellation);
            }
        }
        catch (Exception failure) when (NetworkFailure.ExplainAny(failure) is { } explained)
        {
            throw new CommandFailedException(explained.Message, next);
        }
    }

    private static async Task UploadAsync(EvmSession session, WalrusClient walrus, Bytes32 order, ChosenBlobs blobs, BlobId[] missing)
    {
        foreach (BlobId id in missing)
        {
            ChosenBlob blob = Array.Find(blobs.Blobs, chosen => chosen.Id == id)
                ?? throw new CommandFailedException($"The order needs the blob {id}, which was not named.", "Name the same blobs.");
            await using Stream bytes = blob.File is { } file ? File.OpenRead(file) : await walrus.OpenReadAsync(id, session.Cancellation);
            if ((await session.Keeper.UploadAsync(order, bytes)).Missing is [])
                return;
        }
    }
}
