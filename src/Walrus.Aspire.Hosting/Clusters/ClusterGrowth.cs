using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Transactions;

namespace Aspire.Hosting;

/// <summary>
/// Registers and stakes a node that the AppHost has added to the cluster in its folder. An interrupted run continues where it stopped.
/// </summary>
internal sealed class ClusterGrowth(ClusterSettings settings, LedgerClient ledger, CancellationToken cancellationToken)
{
    private const ulong OneWal = 1_000_000_000;
    private const string Treasury = "treasury";

    private readonly KeyRing _keys = new(settings.KeysFolder, seed: null);

    public async Task AddAsync(int index)
    {
        string name = NetworkFounder.NodeName(index);
        RegisteredNodeBody[] nodes = (await ledger.GetJsonAsync("/v1/ledger/nodes", ApiJson.Read<StakingBody>, cancellationToken)).Nodes;
        RegisteredNodeBody? known = Array.Find(nodes, node => node.Name == name);
        if (known is { Stake.Value: > 0 })
            return;

        RegisteredNodeBody[] staked = Array.FindAll(nodes, static node => node.Stake.Value > 0);
        ObjectId id = known?.Id ?? await RegisterAsync(name, settings.NodeUrl(index), staked[0].CapacityBytes.Value);
        await StakeAsync(id, (ulong)staked.Average(static node => (double)node.Stake.Value), settings.Nodes - staked.Length);
    }

    private async Task<ObjectId> RegisterAsync(string name, string url, ulong capacity)
    {
        using Ed25519Account account = _keys.Account(name);
        BlsSecretKey key = _keys.Protocol(name);
        // An account cannot sign until it has received WAL.
        await SubmitAsync(Treasury, new TransferWal(account.Address, 1000 * OneWal));
        LedgerInfo network = await ledger.GetInfoAsync(cancellationToken);
        TransactionEffects effects = await SubmitAsync(name, new RegisterNode(
            new NodeProfile(name, url, NetworkKey: default, NodeMetadata.Empty),
            key.PublicKey,
            ProofOfPossession.Prove(key, network.Epoch, account.Address).Bytes,
            CommissionBp: 0,
            new NodeVotes(network.StoragePrice, network.WritePrice, network.ReadPrice, capacity)));
        return effects.Events.Select(static entry => entry.Body).OfType<NodeRegistered>().Single().Node;
    }

    /// <summary>
    /// Stakes as much as the other nodes have, or less if that would leave too little for the nodes that still wait. The treasury has
    /// enough for one node in three, so the development account pays once the treasury has less.
    /// </summary>
    private async Task StakeAsync(ObjectId node, ulong usual, int waiting)
    {
        ulong treasury = await GetBalanceAsync(Treasury) / 10 * 9;
        ulong development = await GetBalanceAsync(NetworkFounder.DevelopmentAccount) / (ulong)(Math.Max(waiting, 1) + 1);
        (string payer, ulong stake) = treasury >= usual
            ? (Treasury, usual)
            : (NetworkFounder.DevelopmentAccount, Math.Min(usual, development));
        await SubmitAsync(payer, new StakeWal(node, stake));
    }

    private async Task<ulong> GetBalanceAsync(string name)
    {
        using Ed25519Account account = _keys.Account(name);
        return (await ledger.GetAccountAsync(account.Address, limit: 1, cancellation: cancellationToken)).Balance;
    }

    private async Task<TransactionEffects> SubmitAsync(string name, Command command)
    {
        using Ed25519Account account = _keys.Account(name);
        return await new AccountClient(ledger, account).SubmitAsync(new TransactionBuilder().Add(command), cancellationToken);
    }
}
