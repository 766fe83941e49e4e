using System.CommandLine;
using System.Globalization;
using System.Numerics;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;

namespace Walrus.Cli.Evm;

/// <summary><c>walrus evm order</c>: pays the gateway's keeper, uploads to it, and waits until it has proven the storage.</summary>
internal static class OrderCommand
{
    // Limits the deadline that a gateway can quote, so that the user's money cannot be locked indefinitely.
    private const ulong MaxTimeToDeadline = 30 * Endowment.Day;
    private const ulong DevelopmentChain = 31337;

    public static Command Create(CommandConsole console)
    {
        Option<string> token = EvmOptions.Token(), address = EvmOptions.Escrow();
        Option<string> duration = EvmOptions.Duration("--for", "How long to store them; as long as can be proven if not given.");
        Option<string> resume = EvmOptions.OrderId("--resume", "Continue this order, which is already paid.");
        Command command = new("order", "Pays the gateway's keeper to store blobs.") { token, duration, resume, address };
        BlobChoice choice = new(command);
        Payment payment = new(command);
        return command.OnChain(console, signs: true, async (session, parsed) =>
        {
            using WalrusClient walrus = new(session.Gateway.Uploads, new WalrusClientOptions());
            ChosenBlobs blobs = await choice.ReadAsync(session, walrus, parsed);
            Bytes32? resumed = Hex.FindWord(parsed.GetValue(resume));
            Deployment deployment = resumed is null
                ? await session.OpenForPaymentAsync(parsed.AddressOf(address))
                : await session.OpenAsync(parsed.AddressOf(address));
            EscrowContract escrow = deployment.Escrow;
            Order order;
            if (resumed is { } id)
            {
                order = await RefundCommand.FindAsync(session, escrow, id, (await session.Keeper.DescribeAsync()).FirstBlock);
                console.Error.WriteLine($"Order {Hex.Of(id)} is paid. The keeper starts when its block is final.");
            }
            else
            {
                await session.Keeper.RequireServesAsync(deployment);
                order = await QuoteAsync(session, blobs, parsed.AddressOf(token) ?? default, parsed.SecondsOf(duration));
                // If the token charges a transfer fee, the order's amount changes, and therefore its id changes too.
                string caveat = order.Token.IsZero ? "" : ", unless the token takes a fee";
                console.Error.WriteLine($"If this is interrupted after the payment, continue with --resume {Hex.Of(order.Id)}{caveat}.");
                ContractCall call = escrow.Place(order, blobs.Contents.ToBytes());
                Receipt paid = await payment.SendAsync(session, parsed, escrow, new Money(order.Amount, order.Token), call);
                order = Order.ReadEvent(escrow.EventOf(paid, EscrowContract.Ordered).Data).Terms;
                console.Error.WriteLine($"Order {Hex.Of(order.Id)} is paid. Waiting for block {paid.Block} to become final.");
                if (deployment.ChainId == DevelopmentChain)
                    console.Error.WriteLine("If this hangs on anvil, mine 64 blocks, or give the keeper --evm-confirmations 0.");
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
        ulong now = await session.GetTimeAsync(), asked = seconds ?? 0;
        ulong earliestEnd = now + asked - Math.Clamp(asked / 10, LightClientContract.MaxClockLead, Endowment.Day);
        if (quote.Deadline > now + MaxTimeToDeadline || quote.Until < earliestEnd)
            throw new CommandFailedException(
                $"The keeper offers storage until {EvmSession.Date(quote.Until)}, and no refund before {EvmSession.Date(quote.Deadline)}.",
                "Nothing was spent. Choose another keeper with --url.");
        var amount = BigInteger.Parse(quote.Amount, CultureInfo.InvariantCulture);
        session.Console.Error.WriteLine(
            $"Storing {HumanText.Count(blobs.Blobs.Length, "blob")} until {EvmSession.Date(quote.Until)} "
            + $"costs {new Money(amount, token)}.");
        return new Order(
            session.Account, EvmAddress.Parse(quote.Keeper), token, amount, blobs.Root, quote.Size, quote.Until, quote.Deadline);
    }

    /// <summary>Uploads the blobs and waits for settlement. Only the chain is trusted to report that the order is settled.</summary>
    private static async Task CompleteAsync(EvmSession session, WalrusClient walrus, EscrowContract escrow, Order order, ChosenBlobs blobs)
    {
        string id = Hex.Of(order.Id);
        string next = $"The order is paid, so continue with --resume {id}. "
            + $"After {EvmSession.Date(order.Deadline)}, `walrus evm refund --order {id}` returns the money.";
        long started = session.Console.Clock.GetTimestamp();
        try
        {
            while (await session.RetryAsync(() => escrow.GetStateAsync(order.Id, session.Cancellation)) != OrderState.Settled)
            {
                KeeperOrderBody? progress = await session.Keeper.FindOrderAsync(order.Id);
                if (progress is { State: "declined" })
                    throw new CommandFailedException($"The keeper has declined the order: {progress.Reason}.", next);
                if (await session.RetryAsync(session.GetTimeAsync) > order.Deadline)
                    throw new CommandFailedException("The order's deadline has passed.", next);
                await UploadAsync(session, walrus, order.Id, blobs, progress?.Missing ?? []);
                await session.PauseAsync(started);
            }
        }
        catch (Exception ex) when (NetworkFailure.ExplainAny(ex) is { } explained)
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
