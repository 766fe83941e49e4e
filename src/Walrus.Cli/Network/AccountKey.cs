using System.CommandLine;
using Walrus.Cli.Configuration;
using Walrus.Ledger.Accounts;
using Walrus.Sdk;

namespace Walrus.Cli.Network;

/// <summary>Loads the account that a command pays and signs with from its key file.</summary>
internal static class AccountKey
{
    public const string Variable = "WALRUS_WALLET";
    private static readonly string DevelopmentKey = Path.Combine("data", "keys", "development.account.key");

    public static Option<string> Option() => new("--wallet") { Description = Describe("that signs and pays"), HelpName = "FILE" };

    /// <summary>Returns the option's description, for commands in which the account has a role other than signing and paying.</summary>
    public static string Describe(string role) => $"Key file of the account {role}; {Variable} or {DevelopmentKey} if not given.";

    /// <summary>
    /// Loads the account from the option, the environment or the configuration, or else from the development network that was started in
    /// this folder.
    /// </summary>
    /// <exception cref="CommandFailedException">The file does not exist, or is not a key file.</exception>
    public static Ed25519Account Load(ParseResult parsed, Option<string> option) => Read(PathOf(parsed, option) ?? DevelopmentKey);

    /// <summary>
    /// Loads the account, or returns null if no file was specified and no development network was started in this folder.
    /// </summary>
    /// <inheritdoc cref="Load"/>
    public static Ed25519Account? Find(ParseResult parsed, Option<string> option) =>
        (PathOf(parsed, option) ?? (File.Exists(DevelopmentKey) ? DevelopmentKey : null)) is { } path ? Read(path) : null;

    /// <summary>Loads the account for a command that also works without one. Only a file that the option names must exist.</summary>
    /// <inheritdoc cref="Load"/>
    public static Ed25519Account? FindIfPresent(ParseResult parsed, Option<string> option) =>
        parsed.GetValue(option) is not null || File.Exists(PathOf(parsed, option) ?? DevelopmentKey) ? Load(parsed, option) : null;

    /// <summary>Reads the seed from the key file that an option specifies.</summary>
    public static byte[] ReadSeed(string path, string option)
    {
        if (!File.Exists(path) && SecretContent.MayBeKey(path))
        {
            throw new CommandFailedException(
                "There is no key file with the given name, which is not shown because it may be a key.",
                $"{option} takes the name of a key file, not the key. Check the path, or write the key into a file.");
        }

        if (!File.Exists(path))
            throw new CommandFailedException($"There is no key file '{path}'.", $"Check the path after {option}.");

        return AccountKeyFile.Parse(File.ReadAllText(path)) ?? throw new CommandFailedException(
            $"'{path}' is not a key file: {AccountKeyFile.Expected}.",
            $"Restore the file from a backup, or choose another one with {option}.");
    }

    private static string? PathOf(ParseResult parsed, Option<string> option)
    {
        string? configured = parsed.Configuration()?.KeyFile;
        return parsed.GetValue(option) ?? Environment.GetEnvironmentVariable(Variable) ?? configured;
    }

    private static Ed25519Account Read(string path) => File.Exists(path) || SecretContent.MayBeKey(path)
        ? Ed25519Account.FromSeed(ReadSeed(path, "--wallet"))
        : throw new CommandFailedException(
            $"There is no key file '{path}'.",
            "Choose one with --wallet: the server of a development network prints its key file at the start, "
            + "`walrus generate-wallet` makes a new one.");
}
