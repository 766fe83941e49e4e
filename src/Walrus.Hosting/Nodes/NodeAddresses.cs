using Microsoft.Extensions.Hosting;
using Walrus.Grains.Ledger;
using Walrus.Hosting.Options;
using Walrus.Hosting.Transport;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Transactions;

namespace Walrus.Hosting.Nodes;

/// <summary>
/// Records the nodes' current URLs on the ledger before they listen. With a stale URL, uploads would go to whichever program
/// listens there now.
/// </summary>
internal sealed class NodeAddresses(IReadOnlyList<HostedNode> nodes, LedgerReplica replica, CommitteeDirectory committees, AccountSubmitters accounts) : IHostedService
{
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        HostedNode[] given = [.. nodes.Where(static hosted => hosted.IsUrlGiven)];
        if (given.Length == 0)
            return;
        await replica.WaitForPositionAsync(1, cancellationToken);
        await replica.CatchUpAsync(cancellationToken);
        await Task.WhenAll(given.Select(hosted => RegisterAsync(hosted, cancellationToken)));
        committees.Renew();
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private async Task RegisterAsync(HostedNode hosted, CancellationToken cancellationToken)
    {
        string url = hosted.Node.Url.ToString().TrimEnd('/');
        StorageNode? known = replica.Read(machine => machine.Nodes().FirstOrDefault(node => node.Account == hosted.Node.Account.Address && node.Name == hosted.Node.Name));
        // One that has not joined yet says itself where it is when it does.
        if (known is null || known.Url.TrimEnd('/') == url)
            return;
        try
        {
            await accounts.For(hosted.Node.Account).SubmitAsync(new TransactionBuilder().Add(new ChangeNodeProfile(known.Id, known.Profile with { Url = url })), cancellationToken);
        }
        catch (Exception refused) when (refused is LedgerRefusedException or LedgerSilentException)
        {
            throw new OptionException($"{hosted.Node.Name} is now at {url}, but the ledger still says {known.Url} and could not be told: {refused.Message}");
        }
    }
}
