using System.CommandLine;
using System.Globalization;
using System.Numerics;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;

namespace Walrus.Cli.Evm;

/// <summary>An amount in the smallest units of a token.</summary>
internal readonly record struct Money(BigInteger Amount, EvmAddress Token)
{
    private const int Decimals = 18, ShownDigits = 4;

    public static bool IsEther(string text) => text.EndsWith("ETH", StringComparison.OrdinalIgnoreCase);

    /// <summary>Parses an amount in the token's smallest unit, or an amount such as <c>0.01ETH</c>.</summary>
    public static BigInteger? FindAmount(string text)
    {
        string digits = !IsEther(text) ? text : text[..^3].TrimEnd().Split('.') switch
        {
            [{ Length: > 0 } whole] => whole + new string('0', Decimals),
            [var whole, { Length: > 0 and <= Decimals } fraction] => whole + fraction.PadRight(Decimals, '0'),
            _ => "",
        };
        return BigInteger.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out BigInteger amount) ? amount : null;
    }

    /// <summary>Formats the amount. ETH amounts are rounded up to four significant digits, so that a price is never understated.</summary>
    public override string ToString()
    {
        if (!Token.IsZero)
            return $"{Amount} units of {Token}";
        var step = BigInteger.Pow(10, Math.Max(0, $"{Amount}".Length - ShownDigits));
        string digits = $"{(Amount + step - 1) / step * step}".PadLeft(Decimals + 1, '0');
        return $"{digits.Insert(digits.Length - Decimals, ".").TrimEnd('0').TrimEnd('.')} ETH";
    }
}

/// <summary>Pays the escrow, within --max-amount and with the user's consent.</summary>
internal sealed class Payment
{
    private readonly Option<string> _yes = SharedOptions.Yes();
    private readonly Option<string> _limit = new Option<string>("--max-amount")
    { Description = "The most to pay, in the token's smallest units or in ETH, such as 0.01ETH.", HelpName = "AMOUNT" }
        .Accept(static text => Money.FindAmount(text) is not null, "digits, or an amount such as 0.01ETH");

    public Payment(Command command)
    {
        command.Options.Add(_limit);
        command.Options.Add(_yes);
    }

    /// <summary>Pins the escrow and pays it. The caller has checked its contracts.</summary>
    public async Task<Receipt> SendAsync(EvmSession session, ParseResult parsed, EscrowContract escrow, Money price, ContractCall call)
    {
        bool asks = !parsed.Has(_yes);
        if (parsed.GetValue(_limit) is { } limit)
            RequireWithin(price, limit);
        else if (asks && session.Console.ReadAnswer is null)
            throw new CommandFailedException(
                $"The price is {price}, and there is no terminal to confirm it.",
                "Nothing was spent. Set a limit with --max-amount, or accept any price with --yes.");
        EscrowPins pins = await EscrowPins.OpenAsync(session);
        bool isNamed = parsed.GetValue<string>(EvmOptions.EscrowName) is not null;
        if (!isNamed && !pins.Contains(escrow.Address))
        {
            session.Console.Error.WriteLine(
                $"Warning: trusting the gateway's escrow {escrow.Address}, which this payment pins. Use --escrow to name one yourself.");
        }

        if (asks && session.Console.ReadAnswer is not null && !session.Console.Ask($"Pay {price}?"))
            throw new CommandFailedException("Cancelled.", "Nothing was spent.");
        pins.Replace(escrow.Address, isNamed);
        if (!price.Token.IsZero)
            await AllowAsync(session, escrow, price);
        return await session.TransactAsync(call);
    }

    private static void RequireWithin(Money price, string limit)
    {
        if (Money.IsEther(limit) && !price.Token.IsZero)
            throw new CommandFailedException("--max-amount is in ETH, but the price is in a token.", "Give it in the token's units.");
        if (price.Amount > Money.FindAmount(limit))
            throw new CommandFailedException("The price is above --max-amount.", "Nothing was spent.");
    }

    /// <summary>
    /// Approves the escrow to spend the price. A failed payment leaves its allowance in place, and tokens such as USDT allow changing an
    /// allowance only from or to zero.
    /// </summary>
    private static async Task AllowAsync(EvmSession session, EscrowContract escrow, Money price)
    {
        BigInteger allowed = await escrow.GetAllowanceAsync(price.Token, session.Account, session.Cancellation);
        if (allowed >= price.Amount)
            return;
        if (!allowed.IsZero)
            await session.TransactAsync(escrow.Approve(price.Token, 0));
        await session.TransactAsync(escrow.Approve(price.Token, price.Amount));
    }
}
