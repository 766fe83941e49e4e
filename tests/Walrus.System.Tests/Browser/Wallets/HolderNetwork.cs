using System.Net;
using Walrus.Core.Identifiers;
using Walrus.Dashboard;
using Walrus.Dashboard.SignIn;
using Walrus.Hosting.Dashboard;
using Walrus.Hosting.Gateway;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Tls;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Support.Ledgers;
using Walrus.Testing;

namespace Walrus.System.Tests.Browser.Wallets;

/// <summary>A network whose founders have so little stake that one holder matters.</summary>
internal sealed class HolderNetwork(WalrusNetwork network, WalrusAddresses addresses) : IAsyncDisposable
{
    public const ulong Wal = 1_000_000_000;

    private readonly List<IAsyncDisposable> _listeners = [];

    public WalrusNetwork Live => network;

    public Uri Dashboard => addresses.Dashboard!;

    public Uri Gateway => addresses.Gateway;

    public static async Task<HolderNetwork> StartAsync(bool chargesFees = false)
    {
        WalrusNetwork network = await WalrusNetwork.StartAsync(new()
        {
            Nodes = 7,
            Shards = 21,
            OpenNetwork = chargesFees,
            ChangeGenesis = static genesis => Make.WithStakes(genesis, 20 * Wal),
        });
        HolderNetwork started = new(network, await network.ListenAsync(withDashboard: true));
        if (chargesFees)
        {
            await started.ProposeAsync(GovernedParameter.CommitteeOrdering, 1);
            await network.Clock.AdvanceEpochsAsync(2);
        }

        return started;
    }

    /// <summary>Opens another gateway and dashboard on free ports of a loopback address, and returns the dashboard's URL.</summary>
    public async Task<Uri> ListenAsync(IPAddress loopback, ListenerTls? tls = null, SignInOptions? signIn = null)
    {
        IPEndPoint free = new(loopback, port: 0);
        GatewayHost gateway = new(network.Services(0), new SocketGatewayListener(free) { Tls = tls });
        _listeners.Add(gateway);
        await gateway.StartAsync(CancellationToken.None);
        int port = new Uri(gateway.Application.Urls.Single()).Port;
        DashboardParts parts = new(free, IsPortGiven: true, port) { Options = new DashboardOptions(port) { SignIn = signIn } };
        DashboardHost dashboard = new(network.Services(0), parts) { Tls = tls };
        _listeners.Add(dashboard);
        await dashboard.StartAsync(CancellationToken.None);
        return new UriBuilder(tls is null ? "http" : "https", $"{loopback}", dashboard.Url!.Port).Uri;
    }

    /// <summary>Opens a proposal for which every member votes.</summary>
    public async Task ProposeAsync(GovernedParameter parameter, ulong value)
    {
        WalrusTestNode[] members = [.. network.Nodes.Where(static node => node.Weight > 0)];
        ProposeChange propose = new(members[0].Id, new GovernedChange.SetParameter(parameter, value), new Epoch(0));
        await members[0].SubmitAsync(propose);
        ObjectId proposal = network.Ledger.Read(static machine => machine.Proposals().Single().Id);
        foreach (WalrusTestNode member in members)
            await member.SubmitAsync(new VoteOnChange(member.Id, proposal, Support: true));
    }

    /// <summary>Starts the next epoch, and waits until the members hold the shards that a stake has moved to them.</summary>
    public async Task NextEpochAsync()
    {
        await network.Clock.AdvanceEpochsAsync(1);
        await Until("every member holds its shards", () => network.Ledger.Read(static machine =>
            machine.CurrentCommittee.Members.All(member => machine.FindNode(member.Node)!.LastSyncDone == machine.Epoch)));
    }

    public ulong BalanceOf(Address holder) => network.Ledger.Read(machine => machine.FindAccount(holder)!.Balance);

    public T[] Owned<T>(Address holder) where T : LedgerObject =>
        network.Ledger.Read(machine => machine.OwnedObjects(holder).Select(machine.FindObject).OfType<T>().ToArray());

    public async ValueTask DisposeAsync()
    {
        foreach (IAsyncDisposable listener in _listeners)
            await listener.DisposeAsync();
        await network.DisposeAsync();
    }
}
