using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Staking;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;
using Command = System.CommandLine.Command;

namespace Walrus.Cli.Nodes;

/// <summary><c>walrus node-admin</c>: the official CLI's commands for managing a node's rewards and votes.</summary>
internal static class NodeAdminCommand
{
    public static Command Create(CommandConsole console) => new(
        "node-admin", "Collects the commission of a storage node, votes for it, and authorizes others to do so.")
    {
        CreateCollect(console),
        CreateVote(console),
        CreateAuthorize(
            console, "set-commission-authorized", "Authorizes an account to collect the commission.",
            static (node, authority) => new SetCommissionReceiver(node, authority)),
        CreateAuthorize(console, "set-governance-authorized", "Authorizes an account to vote for the node.", static (node, authority) =>
            new SetGovernanceAuthority(node, authority)),
    };

    private static Option<string> NodeOption() =>
        new Option<string>("--node-id", "--node") { Description = "The storage node, by name or id.", HelpName = "NODE", Required = true }
            .Accept(NodeNames.IsValid, NodeNames.Form);

    private static Command CreateCollect(CommandConsole console)
    {
        Option<string> id = NodeOption();
        return new Command("collect-commission", "Pays the commission of a storage node to the account.") { id }
            .Signs(console, async (session, parsed, cancellationToken) =>
            {
                ObjectId node = await session.Gateway.Ledger.RequireNodeIdAsync(parsed.GetRequiredValue(id), cancellationToken);
                TransactionEffects effects = await session.SubmitAsync([new CollectCommission(node)], cancellationToken);
                ulong amount = effects.Event<CommissionCollected>().Amount;
                return new Report(output => output.WriteLine($"Collected: {HumanText.Wal(amount)}"), json =>
                    new FieldReport().Add("amount", (long)amount).WriteJson(json));
            });
    }

    private static Command CreateVote(CommandConsole console)
    {
        Option<string> id = NodeOption(),
            digest = HashOption.Create("--digest", "Digest of the code, on which the operators have agreed.");
        return new Command("vote-for-upgrade", "Votes for the code that the network should run.") { id, digest }
            .Signs(console, async (session, parsed, cancellationToken) =>
            {
                ObjectId node = await session.Gateway.Ledger.RequireNodeIdAsync(parsed.GetRequiredValue(id), cancellationToken);
                Bytes32 code = parsed.Hash(digest);
                TransactionEffects effects = await session.SubmitAsync([new VoteUpgrade(node, code)], cancellationToken);
                bool isAgreed = effects.Events.Select(static item => item.Body).OfType<ContractUpgradeQuorumReached>().Any();
                return new Report(
                    output => output.WriteLine(isAgreed ? "Voted. A quorum has voted for this code." : "Voted."),
                    json =>
                    {
                        json.WriteStartObject();
                        json.WriteString("digest", code.ToString());
                        json.WriteBoolean("quorumReached", isAgreed);
                        json.WriteEndObject();
                    });
            });
    }

    private static Command CreateAuthorize(
        CommandConsole console, string name, string description, Func<ObjectArgument, Authority, Walrus.Ledger.Commands.Command> authorize)
    {
        Option<string> id = NodeOption();
        Option<string> account = new Option<string>("--address") { Description = "This account.", HelpName = "ADDRESS" }.AcceptAddress();
        Option<string> item =
            new Option<string>("--object") { Description = "The owner of this object.", HelpName = "ID" }.AcceptObjectId();
        Command command = new(name, description) { id, account, item };
        command.Validators.Add(result =>
        {
            if (result.GetResult(account) is null == result.GetResult(item) is null)
                result.AddError($"Use one of {account.Name} and {item.Name}.");
        });
        return command.Signs(console, async (session, parsed, cancellationToken) =>
        {
            ObjectId node = await session.Gateway.Ledger.RequireNodeIdAsync(parsed.GetRequiredValue(id), cancellationToken);
            Authority authority = parsed.GetValue(account) is { } address
                ? Authority.Of(await session.RequireRecipientAsync(address, cancellationToken))
                : Authority.Of(ObjectId.Parse(parsed.GetValue(item)!));
            await session.SubmitAsync([authorize(node, authority)], cancellationToken);
            return new Report(
                output => output.WriteLine($"Authorized: {authority}"),
                json => new FieldReport().Add("nodeId", node.ToString()).Add("address", authority.Account?.ToString())
                    .Add("object", authority.Object?.ToString()).WriteJson(json));
        });
    }
}
