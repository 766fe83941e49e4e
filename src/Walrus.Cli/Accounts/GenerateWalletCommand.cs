using System.CommandLine;
using System.Security.Cryptography;
using System.Text;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Core.Files;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;

namespace Walrus.Cli.Accounts;

/// <summary><c>walrus generate-wallet</c>: creates an account for use on a network that someone else runs.</summary>
internal static class GenerateWalletCommand
{
    private const string DefaultPath = "wallet.key";
    private const string Gift = "1";

    public static Command Create(CommandConsole console)
    {
        Option<string> path =
            new Option<string>("--path") { Description = $"Key file to write, mode 0600; {DefaultPath} if not given.", HelpName = "FILE" }
                .AcceptOutputPath();
        Option<string> faucet = Flag.Create("--use-faucet", $"Get {Gift} WAL for the account, from the faucet of a development network.");
        Option<string> url = NetworkOptions.Url();
        Option<string> network =
            new("--sui-network") { Description = "Accepted and ignored: an account works in every network.", HelpName = "NAME" };
        Option<string> timeout = new("--faucet-timeout") { Hidden = true };
        Command command = new("generate-wallet", "Creates an account and writes its key file.") { path, faucet, url, network, timeout };
        command.Aliases.Add("generate-sui-wallet");
        command.SetAction(parsed =>
        {
            string file = parsed.GetValue(path) ?? DefaultPath;
            Address address = Generate(file);
            if (parsed.Has(faucet))
                GetGift(address, file, parsed.Gateway(url), console);
            console.Write(
                new Report(
                    output => new FieldReport().Add("address", address.ToString()).Add("key file", file)
                        .Add("balance", parsed.Has(faucet) ? $"{Gift} WAL" : null).WriteText(output),
                    json => new FieldReport().Add("walletAddress", address.ToString()).Add("path", file).WriteJson(json)),
                parsed.WantsJson());
            return ExitCodes.Done;
        });
        return command;
    }

    private static Address Generate(string file)
    {
        byte[] seed = RandomNumberGenerator.GetBytes(Ed25519Account.SeedLength);
        using Ed25519Account account = Ed25519Account.FromSeed(seed);
        byte[] text = Encoding.ASCII.GetBytes(AccountKeyFile.Format(seed) + "\n");
        DurableFile.Create(file, text, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        return account.Address;
    }

    private static void GetGift(Address account, string file, Uri url, CommandConsole console)
    {
        try
        {
            Gateway.Run(async cancellationToken =>
            {
                using Gateway gateway = new(url, console.Network);
                await gateway.GiveWalAsync(account, WalOption.ParseFrost(Gift), cancellationToken);
            });
        }
        catch (CommandFailedException exception)
        {
            throw new CommandFailedException(
                $"The account was created, and its key is in '{file}', but it got no WAL: {exception.Message}", exception.Next);
        }
    }
}
