using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Founding;

namespace Walrus.Cli.Founding;

/// <summary><c>walrus operator</c>: manages an independent operator's keys, in a network whose committee orders the ledger.</summary>
internal static class OperatorCommand
{
    public static Command Create(CommandConsole console) =>
        new("operator", "Prepares an independent operator of a network that the committee orders.") { CreateInit(console),
            CreateAllow(console) };

    private static Command CreateInit(CommandConsole console)
    {
        (Option<string> keys, Option<string> name) = (KeysOption(), NameOption());
        Option<string> url =
            new("--url") { Description = "The node's URL. With https, it gets a network key.", HelpName = "URL", Required = true };
        Option<string> output =
            new Option<string>("--out") { Description = "Public file to write.", HelpName = "FILE", Required = true }.AcceptOutputPath();
        Option<string> capacity = GenesisCommand.CapacityOption();
        Option<string> owner = StakeOwnerOption();
        Command command = new("init", "Creates an operator's keys, and the public file for `walrus genesis --operator`.")
        {
            keys, name, url, output, capacity, owner,
        };
        command.SetAction(parsed =>
        {
            (string folder, string node, string file) =
                (parsed.GetValue(keys)!, RequireName(parsed.GetValue(name)!), parsed.GetValue(output)!);
            Uri address = NetworkOptions.Find(parsed.GetValue(url)!) ?? throw new CommandFailedException(
                $"Invalid value '{parsed.GetValue(url)}' for --url.", "Expected a URL that begins with http:// or https://.");
            if (Path.Exists(file))
                throw new CommandFailedException($"'{file}' already exists.", "Choose another name for the public file.");
            bool isNew = !HasKey(folder, node);
            OperatorFile made = OperatorFile.Create(
                new KeyRing(folder, seed: null), node, address, GenesisCommand.Capacity(parsed, capacity));
            if (parsed.GetValue(owner) is { } given)
                made = made with { StakeOwner = Address.Parse(given) };
            // Write a voting permit only for a newly generated key, because an existing key may already have voted.
            if (isNew)
                VotingPermit.WriteForNewKey(folder, node);
            new OperatorNote(node, address, made.Node.CapacityBytes).Write(folder);
            made.Write(file);
            FieldReport report = new FieldReport().Add("name", node).Add("nodeAccount", made.Node.Account.ToString())
                .Add("gatewayAccount", made.Gateway.ToString()).Add("file", file).Add("keys", folder);
            console.Write(report, parsed.WantsJson());
        });
        return command;
    }

    private static Command CreateAllow(CommandConsole console)
    {
        (Option<string> keys, Option<string> name) = (KeysOption(), NameOption());
        Command command =
            new("allow-voting", "Lets a node vote now although it lost its signing record. It may then vote twice.") { keys, name };
        command.SetAction(parsed =>
        {
            (string folder, string node) = (parsed.GetValue(keys)!, RequireName(parsed.GetValue(name)!));
            if (!HasKey(folder, node))
                throw new CommandFailedException($"'{folder}' has no key of node {node}.", "Name the server's key folder with --keys.");
            VotingPermit.Write(folder, node);
            console.Write(new FieldReport().Add("permit", VotingPermit.PathOf(folder, node)), parsed.WantsJson());
        });
        return command;
    }

    public static bool HasKey(string folder, string node) => File.Exists(Path.Combine(folder, $"{node}.protocol.key"));

    private static Option<string> KeysOption() =>
        new("--keys") { Description = "Folder of the key files.", HelpName = "DIR", Required = true };

    private static Option<string> StakeOwnerOption() => new Option<string>("--stake-owner")
    {
        Description = "The account that owns a founder's stake, so that its key need not be on the server; the node's if not given.",
        HelpName = "ADDRESS",
    }.AcceptAddress();

    private static Option<string> NameOption() =>
        new("--name") { Description = "Name of the operator's node.", HelpName = "NAME", Required = true };

    private static string RequireName(string name) =>
        name is { Length: > 0 and <= 64 } and not (NetworkFounder.GatewayAccount or NetworkFounder.DevelopmentAccount)
        && name[0] != '.' && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.')
            ? name
            : throw new CommandFailedException(
                $"Invalid value '{name}' for --name.",
                "Expected at most 64 letters, digits, hyphens, underscores and inner dots, other than gateway and development.");
}
