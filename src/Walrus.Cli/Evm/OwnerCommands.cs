using System.CommandLine;
using System.Numerics;
using Walrus.Cli.Output;
using Walrus.Client.Json;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;

namespace Walrus.Cli.Evm;

/// <summary>The commands of <c>walrus evm</c> that only an endowment's owner can use.</summary>
internal static class OwnerCommands
{
    public static Command RaiseRate(CommandConsole console)
    {
        Option<string> chosen = EvmOptions.Number("--rate", "The new rate per day, in smallest units; the keeper's quote if not given.");
        Option<string> duration = EvmOptions.Duration("--for", "Also pay for this much more time.");
        Command command = new("raise-rate", "Raises an endowment's rate, with a deposit that keeps its end date.") { chosen, duration };
        Payment payment = new(command);
        return command.AsOwner(console, async (session, parsed, endowment) =>
        {
            (EscrowContract escrow, Endowment terms) = (endowment.Escrow, endowment.Terms);
            await session.RequireOptionsAsync(escrow, "raise a rate");
            Deployment deployment = await session.OpenForPaymentAsync(escrow.Address);
            KeeperEndowmentBody? plan = await session.Keeper.FindPlanAsync(deployment, endowment);
            endowment.RequireFundable(plan);
            BigInteger rate = parsed.NumberOf(chosen) ?? Money.FindAmount(plan?.RatePerDay ?? "")
                ?? throw new CommandFailedException("The gateway quotes no rate for this endowment.", "Name one with --rate.");
            if (rate <= terms.RatePerDay || rate > UInt128.MaxValue)
                throw new CommandFailedException(
                    $"The new rate must be above {terms.RatePerDay} and below 2^128, but it is {rate}.", "Nothing was spent.");

            BigInteger extra = (terms with { RatePerDay = rate }).PriceOf(parsed.SecondsOf(duration) ?? 0);
            Money deposit = new(terms.DepositFor(rate) + extra, terms.Token);
            console.Error.WriteLine($"A rate of {new Money(rate, terms.Token)} a day takes a deposit of {deposit}.");
            console.Error.WriteLine("The rate cannot be lowered, and programs that add money must call fundAtRate from then on.");
            ContractCall call = escrow.RaiseRate(endowment.Id, rate, terms.Token, deposit.Amount);
            Receipt paid = await payment.SendAsync(session, parsed, escrow, deposit, call);
            return await ChosenEndowment.ReportAsync(session, escrow, paid, endowment.Id, isPayment: true);
        });
    }

    public static Command ReplaceKeeper(CommandConsole console)
    {
        Option<string> keeper = EvmOptions.Address("--keeper", "The new keeper."), first = EvmOptions.FirstBlock();
        keeper.Required = true;
        Command command = new("replace-keeper", "Names the keeper that takes an endowment over after its notice period.") { keeper, first };
        return command.AsOwner(console, async (session, parsed, endowment) =>
        {
            byte[] contents = await GetContentsAsync(session, endowment, parsed.NumberOf(first));
            ContractCall call = endowment.Escrow.ReplaceKeeper(endowment.Id, parsed.AddressOf(keeper)!.Value, contents);
            return await ChosenEndowment.ReportAsync(session, endowment.Escrow, await session.TransactAsync(call), endowment.Id);
        });
    }

    public static Command RequestWithdrawal(CommandConsole console) =>
        new Command("request-withdrawal", "Gives the keeper notice that a lapsed endowment will be withdrawn.")
            .AsOwner(console, static async (session, _, endowment) =>
            {
                bool hasLapsed = endowment.Terms.LapsesAt <= endowment.Now;
                if (!hasLapsed || endowment.IsFrozen || endowment.Terms.ClosesAt > 0)
                    throw new CommandFailedException("No withdrawal can be requested now.", ExplainWithdrawal(endowment));
                Receipt receipt = await session.TransactAsync(endowment.Escrow.RequestWithdrawal(endowment.Id));
                return await ChosenEndowment.ReportAsync(session, endowment.Escrow, receipt, endowment.Id);
            });

    public static Command Withdraw(CommandConsole console)
    {
        Option<string> receiver = EvmOptions.Address("--to", "Who gets the balance; the owner if not given.");
        Command command = new("withdraw", "Closes a frozen or lapsed endowment, and pays out its balance.") { receiver };
        return command.AsOwner(console, async (session, parsed, endowment) =>
        {
            RequireWithdrawable(endowment);
            EvmAddress to = parsed.AddressOf(receiver) ?? session.Account;
            await session.TransactAsync(endowment.Escrow.Withdraw(endowment.Id, to));
            return new FieldReport()
                .Add("to", $"{to}").Add("token", endowment.Terms.Token.ToTokenName()).Add("amount", $"{endowment.Terms.Balance}");
        });
    }

    public static Command Move(CommandConsole console)
    {
        Option<string> to = EvmOptions.Address("--to", "The new escrow."), first = EvmOptions.FirstBlock();
        to.Required = true;
        Command command = new("move", "Moves a frozen or lapsed endowment to another escrow.") { to, first };
        return command.AsOwner(console, async (session, parsed, endowment) =>
        {
            RequireWithdrawable(endowment);
            if (parsed.AddressOf(to) == endowment.Escrow.Address)
                throw new CommandFailedException("The endowment is already in this escrow.", "Name the old one with --escrow.");
            EscrowContract successor = (await session.OpenForPaymentAsync(parsed.AddressOf(to))).Escrow;
            if (endowment.Terms.Lapse > 0)
                await session.RequireOptionsAsync(successor, "let an endowment lapse");
            byte[] contents = await GetContentsAsync(session, endowment, parsed.NumberOf(first));
            // Check that the blobs are still stored, because moving the endowment locks its balance again.
            await EndowCommand.GetStoredUntilAsync(session, RootContents.Find(contents)?.Ids ?? []);
            console.Error.WriteLine($"Its keeper stays {endowment.Terms.Keeper}. Replace it if it does not serve the new escrow.");
            Receipt moved = await session.TransactAsync(endowment.Escrow.MoveTo(endowment.Id, successor.Address, contents));
            return await ChosenEndowment.ReportAsync(session, successor, moved, changed: null);
        });
    }

    /// <summary>
    /// Sets up a command for an endowment's owner. With --escrow, the endowment is found without a gateway, because the network may no
    /// longer exist.
    /// </summary>
    private static Command AsOwner(
        this Command command, CommandConsole console, Func<EvmSession, ParseResult, ChosenEndowment, Task<IReport>> work)
    {
        Option<string> id = EvmOptions.Number("--endowment", "The endowment."), named = EvmOptions.Escrow();
        id.Required = true;
        command.Options.Add(id);
        command.Options.Add(named);
        return command.OnChain(console, signs: true, async (session, parsed) =>
        {
            EvmAddress address = await session.ChooseEscrowAsync(parsed.AddressOf(named));
            EscrowContract escrow = await EscrowContract.OpenAsync(session.Chain, address, session.Cancellation);
            ChosenEndowment endowment = await ChosenEndowment.ReadAsync(session, escrow, parsed.NumberOf(id)!.Value);
            endowment.RequireOwner(session.Account);
            return await work(session, parsed, endowment);
        });
    }

    private static async Task<byte[]> GetContentsAsync(EvmSession session, ChosenEndowment endowment, BigInteger? firstBlock)
    {
        if (firstBlock is null)
            session.Console.Error.WriteLine("Searching the whole chain for the endowment's blobs. --first-block shortens this.");
        return await endowment.Escrow.FindContentsAsync(endowment.Id, (ulong)(firstBlock ?? 0), session.Cancellation)
            ?? throw new CommandFailedException($"No event names the blobs of endowment {endowment.Id}.", "Try an earlier --first-block.");
    }

    private static void RequireWithdrawable(ChosenEndowment endowment)
    {
        if (!endowment.IsWithdrawable)
            throw new CommandFailedException($"The balance of endowment {endowment.Id} is locked.", ExplainWithdrawal(endowment));
    }

    private static string ExplainWithdrawal(ChosenEndowment endowment) => endowment switch
    {
        { IsWithdrawable: true } => "None is needed: run `walrus evm withdraw`.",
        { Terms.ClosesAt: > 0 and var date } => $"It can be withdrawn from {EvmSession.Date(date)}, unless a claim comes first.",
        { Terms.LapsesAt: { } date } when date > endowment.Now => $"Without another claim, it lapses on {EvmSession.Date(date)}.",
        { Terms.LapsesAt: not null } => "It has lapsed: run `walrus evm request-withdrawal` first.",
        _ => "It was created without --lapse, so it can be withdrawn only if the light client freezes.",
    };
}
