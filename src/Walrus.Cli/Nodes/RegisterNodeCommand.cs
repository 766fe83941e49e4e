using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Staking;
using Walrus.Client.Founding;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;

using Command = System.CommandLine.Command;

namespace Walrus.Cli.Nodes;

/// <summary><c>walrus node register</c>: enters a new storage node on the ledger, so that WAL can be staked with it.</summary>
internal static class RegisterNodeCommand
{
    private const long DefaultCapacity = 1_000_000_000_000;

    public static Command Create(CommandConsole console)
    {
        Option<string> name =
            new("--node-name") { Description = "Name of the node: the --node-name of its server.", HelpName = "NAME", Required = true };
        Option<string> address = NodeOptions.PublicUrl();
        Option<string> folder = new("--keys")
        {
            Description = "Folder of the node's key files, which is keys in its data folder. Missing files are created.",
            HelpName = "DIR",
            Required = true,
        };
        Option<string> commission = NumberOption.Create(
            "--commission-rate", "N",
            "Share of the rewards that the operator keeps, in basis points (100 are 1 %); 0 if not given.", 0, 10_000);
        VoteOptions votes = new();
        Option<string> url = NetworkOptions.Url();
        Command command =
            new("register", "Registers a new storage node. Unless told otherwise, it votes for the current prices and offers 1000 GB.")
            {
                name, address, folder, commission, url,
            };
        votes.AddTo(command, required: false);
        command.SetAction(parsed => Gateway.Run(async cancellationToken =>
        {
            KeyRing keys = new(parsed.GetValue(folder), seed: null);
            using Ed25519Account account = keys.Account(parsed.GetValue(name)!);
            using Gateway gateway = new(parsed.Gateway(url), console.Network);
            LedgerInfo network = await gateway.Ledger.GetInfoAsync(cancellationToken);
            BlsSecretKey key = keys.Protocol(parsed.GetValue(name)!);
            RegisterNode order = new(
                new NodeProfile(
                    parsed.GetValue(name)!, parsed.GetValue(address)!.TrimEnd('/'), ReadOnlyMemory<byte>.Empty, NodeMetadata.Empty),
                key.PublicKey,
                ProofOfPossession.Prove(key, network.Epoch, account.Address).Bytes,
                (ushort)parsed.Number(commission, 0),
                votes.Change(parsed, new NodeVotes(network.StoragePrice, network.WritePrice, network.ReadPrice, DefaultCapacity)));
            ObjectId node = await SubmitAsync(new AccountSession(gateway, account), order, cancellationToken);
            ulong? least = (await ShardMarket.FindAsync(gateway.Ledger, cancellationToken))?.MinStakeFor(node, shards: 1);
            console.Write(ToReport(node, order.Profile, keys.AccountFile(order.Profile.Name)!, least), parsed.Has(SharedOptions.Json));
        }));
        return command;
    }

    private static async Task<ObjectId> SubmitAsync(AccountSession session, RegisterNode order, CancellationToken cancellationToken)
    {
        try
        {
            return (await session.SubmitAsync([order], cancellationToken)).Event<NodeRegistered>().Node;
        }
        catch (LedgerApiException poor) when (poor.Reason == "ACCOUNT_NOT_FOUND")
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
