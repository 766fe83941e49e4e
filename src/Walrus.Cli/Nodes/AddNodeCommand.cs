using System.CommandLine;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Staking;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;
using Walrus.Core.Signatures;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Ledger.Founding;
using Walrus.Storage.Postgres.Clusters;

using Command = System.CommandLine.Command;

namespace Walrus.Cli.Nodes;

/// <summary>
/// <c>walrus node add</c>: registers a node and stakes WAL from the treasury, so that the node's share of the shards matches its capacity.
/// The command validates everything before its first change, and resumes where it stopped if it is run again.
/// </summary>
internal sealed class AddNodeCommand(NodeOperator owner, ShardMarket market, CancellationToken cancellationToken)
{
    // The minimum treasury balance. With less, rounding the stakes to whole WAL would distort the nodes' shares.
    private const ulong MinTreasury = 100_000 * ShardMarket.OneWal;
    private const int LoweringAttempts = 10;

    public static Command Create(CommandConsole console)
    {
        Argument<string> machine = new("MACHINE") { Description = "The node's URL or, with a cluster secret, the name that it printed." };
        Option<string> keys = NodeOperator.KeysOption();
        Option<string> capacity = NodeOptions.Capacity("what its host announced, or that of a typical node");
        Option<string> name = new Option<string>("--node-name") { Description = "Its name; node-N if not given.", HelpName = "NAME" }
            .Accept(IsUsable, "up to 100 letters, digits and hyphens, and not the name of a gateway's or the treasury's account");
        Command command = new("add", "Adds a storage node, and stakes enough for a share of the shards that fits its capacity.")
        {
            machine, keys, capacity, name,
        };
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            NodeOperator owner = await NodeOperator.OpenAsync(gateway, parsed.GetValue(keys), console, cancellationToken);
            AddNodeCommand adding = new(owner, await owner.ReadSettledMarketAsync(cancellationToken), cancellationToken);
            string given = parsed.GetValue(machine)!.TrimEnd('/');
            if (owner.Folder is not null)
                return await adding.RunAsync(RequireUrl(given), parsed.GetValue(name), parsed.Size(capacity));
            AnnouncedNode host = RequireAnnounced(owner, given, parsed.GetValue(name));
            return await adding.RunAsync(host.Url.ToString().TrimEnd('/'), host.Name, parsed.Size(capacity) ?? (ulong)host.Capacity);
        });
    }

    private static string RequireUrl(string text) => NetworkOptions.Find(text) is not null
        ? text
        : throw new CommandFailedException($"Invalid value '{text}' for MACHINE.", $"Expected {NetworkOptions.UrlForm}.");

    private static AnnouncedNode RequireAnnounced(NodeOperator owner, string machine, string? name) =>
        owner.Announced.LastOrDefault(host =>
            (host.Name == machine || NodeOptions.IsSameAddress(host.Url.ToString(), machine)) && (name ?? host.Name) == host.Name)
        ?? throw new CommandFailedException(
            $"No host has announced '{machine}'{(name is null ? "" : $" as {name}")}.",
            "Start its server with the cluster's secret first. `walrus cluster nodes` lists the hosts.");

    private static bool IsUsable(string name) =>
        name.Length is > 0 and <= 100 && name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_')
        && name is not (NodeOperator.Treasury or NetworkFounder.DevelopmentAccount)
        && !name.StartsWith(NetworkFounder.GatewayAccount, StringComparison.Ordinal);

    private async Task<IReport> RunAsync(string url, string? name, ulong? capacity)
    {
        AccountSession treasury = owner.RequireTreasury();
        RegisteredNodeBody? known = FindRegistered(url, name);
        name ??= known?.Name ?? FindFreeName();
        if (known is { IsAbsent: true, Stake.Value: > 0 } && market.Body.IsOpenNetwork != true)
            return await ReadmitAsync(known);
        if (known is { IsAbsent: true, Stake.Value: > 0 })
            return await ReportAsync(known.Id, $"{name} has stake already, and returns once its server runs; nothing was changed.");
        if (known is not null && market.Forecast().GetValueOrDefault(known.Id) > 0)
            return await ReportAsync(known.Id, $"{name} is part of the network already; nothing was changed.");

        RegisteredNodeBody[] others = [.. market.Nodes.Where(node => node.Stake > 0 && node != known)];
        ulong typical = others.Select(static node => node.CapacityBytes.Value).Order().ElementAt(others.Length / 2);
        ulong bytes = capacity ?? known?.CapacityBytes.Value ?? typical;
        ulong stake = ChooseStake(known?.Id ?? default, bytes, others, out bool isLimited);
        AccountSession account = known is null ? owner.Open(name) : owner.Require(known);
        BlsSecretKey key = owner.Keys.Protocol(name);
        if (await owner.ProbeAsync(url, name, key.PublicKey, networkKey: default, cancellationToken) == Occupant.AnotherNode)
        {
            throw new CommandFailedException(
                $"The node at {url} does not have the keys of {name}.",
                "Nothing was changed. Check the URL. If its server has made its own keys, copy them here and name it with --node-name.");
        }

        ulong affordable = await MakeRoomAsync(treasury, stake, others);
        NodeProfile profile = new(name, url, NetworkKey: default, NodeMetadata.Empty);
        ObjectId id = known?.Id ?? await RegisterAsync(treasury, account, profile, key, bytes);
        if (known is not null && known.CapacityBytes != bytes)
            await NodeAddressCommands.SetCapacityAsync(account, id, bytes, cancellationToken);
        await treasury.SubmitAsync([new StakeWal(id, affordable)], cancellationToken);
        return await ReportAsync(id, string.Join(' ', new[]
        {
            $"Added {name} with {HumanText.Size(bytes)}, and staked {HumanText.Wal(affordable)} from the treasury.",
            affordable < stake ? "The other nodes' stakes were lowered to match." : null,
            isLimited ? "Its share is less than its capacity allows, so that the network survives its failure." : null,
        }.OfType<string>()));
    }

    /// <summary>Makes an expelled node a candidate for the committee again. The node still has its stake.</summary>
    private async Task<IReport> ReadmitAsync(RegisteredNodeBody node)
    {
        AccountSession account = owner.Require(node);
        if ((await account.SubmitAsync([new TryJoinActiveSet(node.Id)], cancellationToken)).Event<ActiveSetUpdated>().Stake > 0)
            return await ReportAsync(node.Id, $"{node.Name} was expelled, and is now a candidate again.", isSetUp: true);
        string wait = HumanText.RoundDuration((long)(market.Body.SelectionInMs / 1000));
        throw new CommandFailedException(
            $"{node.Name} failed two storage challenges in a row, so it cannot be in the next committee.",
            $"Nothing was changed. Run this again once that committee is chosen, in about {wait}.");
    }

    private string FindFreeName() =>
        Enumerable.Range(0, int.MaxValue).Select(NetworkFounder.NodeName).Except(market.Nodes.Select(static node => node.Name)).First();

    private RegisteredNodeBody? FindRegistered(string url, string? name)
    {
        RegisteredNodeBody? named = market.Nodes.FirstOrDefault(node => node.Name == name);
        RegisteredNodeBody? there = market.Nodes.FirstOrDefault(node => !node.IsRetired && NodeOptions.IsSameAddress(node.Url, url));
        if (named is { IsRetired: true })
            throw new CommandFailedException($"{name} has been retired, and its name cannot be used again.", "Choose another --node-name.");
        if (named is not null && named != there)
            throw new CommandFailedException($"{name} is registered at {named.Url}.", "Choose another name, or use `walrus node move`.");
        return there is null || name is null || there == named
            ? there
            : throw new CommandFailedException($"{there.Name} is registered at {url}.", "If it is dead, use `walrus node replace`.");
    }

    /// <summary>
    /// Chooses a stake that gives the new node the same stake per byte as the other nodes. The stake is capped so that the network can
    /// tolerate losing the node's shards.
    /// </summary>
    private ulong ChooseStake(ObjectId id, ulong bytes, RegisteredNodeBody[] others, out bool isLimited)
    {
        double allBytes = Math.Max(1, others.Sum(static node => (double)node.CapacityBytes.Value));
        double stakePerByte = others.Sum(static node => (double)node.Stake.Value) / allBytes;
        ulong stake = ulong.CreateSaturating(stakePerByte * bytes) / ShardMarket.OneWal * ShardMarket.OneWal;

        int equalShare = (market.Body.Shards + others.Length) / (others.Length + 1);
        int maxShards = Math.Min(Math.Max(ShardWeights.MaxFaulty(market.Body.Shards), equalShare), market.MaxShardsOf(id));
        ulong enough = market.MinStakeFor(id, maxShards)!.Value, tooMuch = market.MinStakeFor(id, maxShards + 1) ?? enough;
        isLimited = stake >= tooMuch;
        // If the stake is capped, choose the midpoint between two shard thresholds, so that rewards do not change the shard count.
        stake = isLimited ? (enough + tooMuch) / 2 : stake;
        if (market.ShardsWith(id, stake) > 0)
            return stake;
        ulong least = ulong.CreateSaturating((market.MinStakeFor(id, 1) ?? 0) / stakePerByte);
        throw new CommandFailedException(
            $"{HumanText.Size(bytes)} is too little for one of the network's {market.Body.Shards} shards.",
            $"Nothing was changed. A node needs more than {HumanText.Size(least)}.");
    }

    /// <summary>
    /// Returns the amount that the treasury will stake. Only the proportions matter, so if the treasury has too little, all other stakes
    /// are reduced by the same factor. The treasury then keeps half of its balance, in case another node is added before the withdrawn
    /// stakes are returned.
    /// </summary>
    private async Task<ulong> MakeRoomAsync(AccountSession treasury, ulong stake, RegisteredNodeBody[] others)
    {
        if (await owner.GetBalanceAsync(treasury.Account, cancellationToken) >= stake + MinTreasury)
            return stake;
        StakeMoves moves = await StakeMoves.ReadAsync(owner, market.Nodes, cancellationToken);
        await moves.CollectAsync(market.Body.Epoch, cancellationToken);
        ulong balance = await owner.GetBalanceAsync(treasury.Account, cancellationToken);
        if (balance >= stake + MinTreasury)
            return stake;

        ulong affordable = balance / 2 / ShardMarket.OneWal * ShardMarket.OneWal;
        Dictionary<ObjectId, ulong> targets =
            others.ToDictionary(static node => node.Id, node => (ulong)((UInt128)node.Stake.Value * affordable / stake));
        string[] beyondReach = [.. from node in others where moves.HeldWith(node.Id) < node.Stake - targets[node.Id] select node.Name];
        if (balance < MinTreasury || beyondReach.Length > 0)
        {
            string otherWay = balance < MinTreasury ? "" : $" Or add the keys of those who stake with {string.Join(", ", beyondReach)}.";
            throw new CommandFailedException(
                $"The new node needs a stake of {HumanText.Wal(stake)}, and the treasury has {HumanText.Wal(balance)}.",
                $"No node was changed. Fund it: walrus send-wal --to {treasury.Account.Address} --amount WAL.{otherWay}");
        }

        await LowerAsync(targets);
        return affordable;
    }

    /// <summary>
    /// Reduces the stakes. Stopping halfway would leave the shares uneven, so this ignores cancellation and retries during a short outage.
    /// </summary>
    private async Task LowerAsync(Dictionary<ObjectId, ulong> targets)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                ShardMarket now = await owner.ReadMarketAsync(CancellationToken.None);
                StakeMoves moves = await StakeMoves.ReadAsync(owner, now.Nodes, CancellationToken.None);
                foreach (RegisteredNodeBody node in now.Nodes.Where(node => targets.ContainsKey(node.Id)))
                    await moves.ReduceAsync(node.Id, node.Stake - Math.Min(node.Stake, targets[node.Id]), CancellationToken.None);
                return;
            }
            catch (LedgerApiException) when (attempt < LoweringAttempts)
            {
                await Task.Delay(TimeSpan.FromSeconds(attempt), owner.Clock, CancellationToken.None);
            }
        }
    }

    private async Task<ObjectId> RegisterAsync(
        AccountSession treasury, AccountSession account, NodeProfile profile, BlsSecretKey key, ulong bytes)
    {
        // An account cannot sign until it has received WAL.
        await treasury.SubmitAsync([new TransferWal(account.Account.Address, ShardMarket.OneWal)], cancellationToken);
        LedgerInfo network = await owner.Ledger.GetInfoAsync(cancellationToken);
        RegisterNode order = new(
            profile, key.PublicKey, ProofOfPossession.Prove(key, network.Epoch, account.Account.Address).Bytes, CommissionBp: 0,
            new NodeVotes(network.StoragePrice, network.WritePrice, network.ReadPrice, bytes));
        return (await account.SubmitAsync([order], cancellationToken)).Event<NodeRegistered>().Node;
    }

    private async Task<IReport> ReportAsync(ObjectId id, string done, bool isSetUp = false)
    {
        ShardMarket now = await owner.ReadMarketAsync(cancellationToken);
        RegisteredNodeBody node = now.Nodes.First(node => node.Id == id);
        int shards = now.Forecast().GetValueOrDefault(id);
        string[] next = shards == node.Shards ? [] :
        [
            $"It gets {shards} of {now.Body.Shards} shards {now.When}.",
            MoveEstimate.Describe(now),
            isSetUp ? "It must be running by then."
                : owner.Folder is null ? "`walrus status` shows its progress."
                : $"It must be running by then. {owner.DescribeStart(node.Name, node.Url)}",
        ];
        return NodeReports.Of(now, node, [done, .. next]);
    }
}
