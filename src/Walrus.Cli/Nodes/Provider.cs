using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Cli.Staking;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;

namespace Walrus.Cli.Nodes;

/// <summary>Somebody who signs for nodes, either with an operator's keys or with the one wallet that registered them.</summary>
/// <param name="find">Returns the account that controls a node, or null if its key is not at hand.</param>
internal sealed class Provider(LedgerClient ledger, ShardMarket market, Func<RegisteredNodeBody, AccountSession?> find)
{
    /// <summary>The provider's nodes that have shards.</summary>
    public IEnumerable<RegisteredNodeBody> OwnMembers => market.Nodes.Where(node => node.Shards > 0 && find(node) is not null);

    public async Task<RegisteredNodeBody> RequireNodeAsync(string node, CancellationToken cancellationToken)
    {
        ObjectId id = await ledger.RequireNodeIdAsync(node, cancellationToken);
        return market.Nodes.FirstOrDefault(known => known.Id == id)
            ?? throw new CommandFailedException($"There is no storage node {id}.", "`walrus list-nodes` lists them.");
    }

    public AccountSession Require(RegisteredNodeBody node) => find(node) ?? throw new CommandFailedException(
        $"The key of {node.Name}'s account is not at hand.",
        "Nothing was changed. Name its folder with --keys, or its file with --wallet.");
}

internal static class ProviderCommand
{
    /// <summary>Adds --keys, --wallet and --url to a command, and sets an action that runs on behalf of the provider.</summary>
    public static Command SignsAsProvider(
        this Command command, CommandConsole console, Func<Provider, ParseResult, CancellationToken, Task<IReport>> work)
    {
        Option<string> keys = NodeOperator.KeysOption(), wallet = AccountKey.Option();
        wallet.Description = "Instead of --keys: the key file of the account that registered the node.";
        command.Options.Add(keys);
        command.Options.Add(wallet);
        command.Validators.Add(result =>
        {
            if (result.GetResult(keys) is not null && result.GetResult(wallet) is not null)
                result.AddError($"Give either {keys.Name} or {wallet.Name}.");
        });
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            ShardMarket market = await ShardMarket.ReadAsync(gateway.Ledger, cancellationToken);
            if (parsed.GetValue(wallet) is null)
            {
                NodeOperator owner = await NodeOperator.OpenAsync(gateway, parsed.GetValue(keys), console, cancellationToken);
                return await work(new Provider(gateway.Ledger, market, owner.Find), parsed, cancellationToken);
            }

            using Ed25519Account account = AccountKey.Load(parsed, wallet);
            AccountSession session = new(gateway, account);
            Provider provider = new(gateway.Ledger, market, node => node.Account == account.Address ? session : null);
            return await work(provider, parsed, cancellationToken);
        });
    }
}
