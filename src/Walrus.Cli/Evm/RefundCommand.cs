using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Contracts;

namespace Walrus.Cli.Evm;

/// <summary><c>walrus evm refund</c>: returns the money of an order that was not settled. With --escrow it needs no gateway.</summary>
internal static class RefundCommand
{
    public static Command Create(CommandConsole console)
    {
        Option<string> order = EvmOptions.OrderId("--order", "The order."), address = EvmOptions.Escrow();
        Option<string> first = EvmOptions.FirstBlock();
        order.Required = true;
        Command command = new("refund", "Returns an order's money to its payer, after its deadline.") { order, address, first };
        return command.OnChain(console, signs: true, async (session, parsed) =>
        {
            var keeper = parsed.AddressOf(address) is null ? await session.Keeper.DescribeAsync() : null;
            EscrowContract escrow = new(session.Chain, await session.ChooseEscrowAsync(parsed.AddressOf(address)));
            Bytes32 id = Hex.ToWord(parsed.GetValue(order));
            Order terms = await FindAsync(session, escrow, id, (ulong)parsed.Number(first, (long)(keeper?.FirstBlock ?? 0)));
            if (await escrow.GetStateAsync(id, session.Cancellation) is not OrderState.Open and var state)
                throw new CommandFailedException($"The order is {$"{state}".ToLowerInvariant()} already.", "Nothing was spent.");
            if (await session.GetTimeAsync() <= terms.Deadline)
                throw new CommandFailedException(
                    "The keeper may still settle this order.", $"Run the command again after {EvmSession.Date(terms.Deadline)}.");
            await session.TransactAsync(escrow.Refund(terms, terms.Payer));
            return new FieldReport().Add("to", $"{terms.Payer}").Add("token", terms.Token.ToTokenName()).Add("amount", $"{terms.Amount}");
        });
    }

    public static async Task<Order> FindAsync(EvmSession session, EscrowContract escrow, Bytes32 id, ulong firstBlock) =>
        (await escrow.FindOrderAsync(id, firstBlock, session.Cancellation))?.Terms
        ?? throw new CommandFailedException(
            $"The escrow has no order {Hex.Of(id)}.", "Check the id and --chain. Its transaction may still be pending.");
}
