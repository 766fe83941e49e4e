using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Staking;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Ledger.Founding;

using Command = System.CommandLine.Command;

namespace Walrus.Cli.Nodes;

/// <summary><c>walrus node register</c>: registers a new storage node on the ledger, so that WAL can be staked with it.</summary>
internal static class RegisterNodeCommand
{
    private const long DefaultCapacity = 1_000_000_000_000;
    private const string Description = "Registers a new storage node, as `walrus operator init` described it. "
        + "Unless told otherwise, it votes for the current prices and offers 1000 GB.";

    public static Command Create(CommandConsole console)
    {
        Option<string> name = new("--node-name") { Description = "Name of the node: the --node-name of its server.", HelpName = "NAME" };
        Option<string> address = NodeOptions.PublicUrl();
        address.Required = false;
        Option<string> folder = new("--keys")
        {
            Description = "Folder of the node's key files, which is keys in its data folder. Missing files are created.",
            HelpName = "DIR",
            Required = true,
        };
        Option<string> commission = NumberOption.Create(
            "--commission-rate", "N",
            "Share of the rewards that the operator keeps, in basis points (100 = 1%); 0 if not given.", 0, 10_000);
        VoteOptions votes = new();
        Option<string> url = NetworkOptions.Url();
        Command command = new("register", Description) { name, address, folder, commission, url };
        votes.AddTo(command, required: false);
        command.Validators.Add(result =>
        {
            foreach (Option missing in new[] { name, address }.Where(option => result.GetResult(option) is null))
            {
                if (result.GetResult(folder)?.Tokens is not [var given] || !OperatorNote.Exists(given.Value))
                    result.AddError($"Option '{missing.Name}' is required.");
            }
        });
        command.SetAction(parsed => Gateway.Run(async cancellationToken =>
        {
            string keyFolder = parsed.GetValue(folder)!;
            OperatorNote? note = OperatorNote.Find(keyFolder);
            string nodeName = parsed.GetValue(name) ?? note!.Name;
            NodeProfile profile = ToProfile(keyFolder, nodeName, parsed.GetValue(address) ?? note!.Url.ToString());
            ulong capacity = note?.Name == nodeName ? note.Capacity : DefaultCapacity;

            KeyRing keys = new(keyFolder, seed: null);
            using Ed25519Account account = keys.Account(nodeName);
            using Gateway gateway = new(parsed.Gateway(url), console.Network);
            LedgerInfo network = await gateway.Ledger.GetInfoAsync(cancellationToken);
            BlsSecretKey key = keys.Protocol(nodeName);
            RegisterNode order = new(
                profile,
                key.PublicKey,
                ProofOfPossession.Prove(key, network.Epoch, account.Address).Bytes,
                (ushort)parsed.Number(commission, 0),
                votes.Change(parsed, new NodeVotes(network.StoragePrice, network.WritePrice, network.ReadPrice, capacity)));
            ObjectId node = await SubmitAsync(new AccountSession(gateway, account), order, cancellationToken);
            ulong? least = (await ShardMarket.ReadAsync(gateway.Ledger, cancellationToken)).MinStakeFor(node, shards: 1);
            console.Write(ToReport(node, profile, keys.AccountFile(nodeName)!, least), parsed.WantsJson());
        }));
        return command;
    }

    /// <summary>
    /// Creates the node's profile. If the folder has no network key, an https URL is assumed to be a proxy with its own certificate.
    /// </summary>
    private static NodeProfile ToProfile(string folder, string name, string url)
    {
        bool hasKey = NetworkOptions.Find(url)?.Scheme == Uri.UriSchemeHttps && File.Exists(Path.Combine(folder, $"{name}.network.key"));
        ReadOnlyMemory<byte> networkKey = hasKey ? new KeyRing(folder, seed: null).Network(name).PublicKey : ReadOnlyMemory<byte>.Empty;
        return new NodeProfile(name, url.TrimEnd('/'), networkKey, NodeMetadata.Empty);
    }

    private static async Task<ObjectId> SubmitAsync(AccountSession session, RegisterNode order, CancellationToken cancellationToken)
    {
        try
        {
            return (await session.SubmitAsync([order], cancellationToken)).Event<NodeRegistered>().Node;
        }
        catch (LedgerApiException ex) when (ex.Reason == "ACCOUNT_NOT_FOUND")
        {
            throw new CommandFailedException(
                "The account of the node has never received WAL, and cannot sign before it has some.",
                $"Nothing was spent. Send it WAL, then run the command again: walrus send-wal --to {session.Account.Address} --amount 1");
        }
    }

    private static Report ToReport(ObjectId node, NodeProfile profile, string keyFile, ulong? minStake) => new(
        output =>
        {
            new FieldReport().Add("node id", node.ToString()).Add("name", profile.Name)
                .Add("url", profile.Url).Add("key file", keyFile).WriteText(output);
            if (minStake is { } least)
                output.WriteLine($"Its first shard takes a stake of {HumanText.Wal(least)}.");
            output.WriteLine($"It gets shards when enough WAL is staked with it: walrus stake --node-ids {node} --amounts WAL");
        },
        json => new FieldReport().Add("nodeId", node.ToString()).Add("nodeName", profile.Name)
            .Add("nodeUrl", profile.Url).Add("wallet", keyFile).WriteJson(json));
}
