using System.CommandLine;
using System.Globalization;
using System.Numerics;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Verification;
using Walrus.Client.Text;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Sending;

namespace Walrus.Cli.Evm;

/// <summary>The options that the commands of <c>walrus evm</c> share.</summary>
internal static class EvmOptions
{
    public const string EscrowName = "--escrow";

    private static readonly TimeSpan RequestLimit = TimeSpan.FromSeconds(30), Longest = TimeSpan.FromDays(366 * 1000);

    public static Option<string> Address(string name, string description) => new Option<string>(name)
    { Description = description, HelpName = "ADDRESS" }.Accept(static text => EvmAddress.TryParse(text, out _), EvmAddress.Form);

    public static Option<string> Escrow() => Address(EscrowName, "The escrow; the gateway's if not given. A payment pins it.");

    public static Option<string> FirstBlock() =>
        NumberOption.Create("--first-block", "N", "Search the escrow's events from this block on.", 0, long.MaxValue);

    public static Option<string> Token() => Address("--token", "Pay with this ERC-20 instead of the chain's native currency.");

    public static Option<string> OrderId(string name, string description) => new Option<string>(name)
    { Description = description, HelpName = "ID" }.Accept(static text => Hex.FindWord(text) is not null, "0x and 64 hexadecimal digits");

    public static Option<string> Number(string name, string description) => new Option<string>(name)
    { Description = description, HelpName = "N" }.Accept(
        static text => text.Length is > 0 and < 70 && text.All(char.IsAsciiDigit), "digits");

    public static Option<string> Duration(string name, string description) => new Option<string>(name)
    { Description = description, HelpName = "DURATION" }.Accept(
        static text => Quantity.TryParseDuration(text, out TimeSpan time) && time.TotalSeconds >= 1 && time <= Longest,
        "a duration from 1s to 1000y, such as 12h or 90d");

    public static EvmAddress? AddressOf(this ParseResult parsed, Option<string> option) =>
        parsed.GetValue(option) is { } text ? EvmAddress.Parse(text) : null;

    public static BigInteger? NumberOf(this ParseResult parsed, Option<string> option) =>
        parsed.GetValue(option) is { } text ? BigInteger.Parse(text, CultureInfo.InvariantCulture) : null;

    public static ulong? SecondsOf(this ParseResult parsed, Option<string> option) =>
        parsed.GetValue(option) is { } text && Quantity.TryParseDuration(text, out TimeSpan time) ? (ulong)time.TotalSeconds : null;

    /// <summary>Adds --chain, --genesis and --url to a command, and also --key and --max-gas-price if it signs transactions.</summary>
    public static Command OnChain(
        this Command command, CommandConsole console, bool signs, Func<EvmSession, ParseResult, Task<IReport>> work)
    {
        // The URL is validated later, because a parser error would print the provider's API key.
        Option<string> chain = new("--chain") { Description = "URL of the chain's RPC server.", HelpName = "URL", Required = true };
        Option<string> key = new("--key") { Description = "File with the paying key, in hex.", HelpName = "FILE", Required = true };
        Option<string> genesis = new("--genesis") { Description = "The genesis to trust, instead of the gateway's.", HelpName = "FILE" };
        Option<string> maxGas = NumberOption.Create(
            "--max-gas-price", "GWEI", $"Maximum gas price; {SenderOptions.DefaultMaxGwei} if not given.", 1, 1_000_000);
        foreach (Option option in signs ? [chain, key, maxGas, genesis] : (Option[])[chain, genesis])
            command.Options.Add(option);
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            using Chain connection = new(
                NetworkOptions.Find(parsed.GetValue(chain)!)
                ?? throw new CommandFailedException($"--chain must be {NetworkOptions.UrlForm}.", "Name the chain's RPC server."),
                RequestLimit);
            long gwei = signs ? parsed.Number(maxGas, SenderOptions.DefaultMaxGwei) : 0;
            return await work(
                new EvmSession(connection, gateway, console, cancellationToken)
                {
                    Key = signs ? EvmKey.Load(parsed.GetValue(key)!) : null,
                    Sending = SenderOptions.Default with { MaxFee = gwei * GasBid.Gwei },
                    Trusted = parsed.GetValue(genesis) is { } file ? EvidenceFiles.ReadGenesis(file) : null,
                },
                parsed);
        });
    }
}
