using Microsoft.Extensions.Hosting;
using Walrus.Grains.Ledger;
using Walrus.Hosting.Options;
using Walrus.Hosting.Transport;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Transactions;

namespace Walrus.Hosting.Nodes;

/// <summary>
/// Records the nodes' current URLs and network keys on the ledger before they listen. With a stale URL, uploads would go to whichever
/// program listens there now; with a stale key, every client would refuse the node.
/// </summary>
internal sealed class NodeAddresses(
    IReadOnlyList<HostedNode> nodes, LedgerReplica replica, CommitteeDirectory committees, AccountSubmitters accounts) : BackgroundService
{
    private HostedNode[] _later = [];

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        // A node that was told nothing starts even if the ledger is unreachable.
        HostedNode[] told = [.. nodes.Where(
            static hosted => hosted.IsUrlGiven || hosted.NetworkKey is not null || hosted.RemovesNetworkKey)];
        if (told.Length > 0)
        {
            await replica.WaitForPositionAsync(1, cancellationToken);
            await replica.CatchUpAsync(cancellationToken);
            told = [.. told.Where(hosted => Find(hosted) is not null)];
            await Task.WhenAll(told.Select(hosted => RegisterAsync(hosted, cancellationToken)));
        }

        _later = [.. nodes.Except(told)];
        await base.StartAsync(cancellationToken);
    }

    /// <summary>Checks the other nodes once the ledger knows them. A node may be registered long after its start.</summary>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (_later.Length == 0)
            return;
        await replica.WaitForPositionAsync(1, stoppingToken);
        await replica.WaitUntilCaughtUpAsync(stoppingToken);
        await Task.WhenAll(_later.Select(async hosted =>
        {
            for (Task moved = replica.NextMove(); Find(hosted) is null; moved = replica.NextMove())
                await moved.WaitAsync(stoppingToken);
            // The URL of its registration is newer than that of its start.
            await RegisterAsync(hosted with { IsUrlGiven = false }, stoppingToken);
        }));
    }

    private StorageNode? Find(HostedNode hosted) =>
        replica.Read(machine => machine.Nodes().FirstOrDefault(
            node => node.Account == hosted.Node.Account.Address && node.Name == hosted.Node.Name));

    private async Task RegisterAsync(HostedNode hosted, CancellationToken cancellationToken)
    {
        StorageNode known = Find(hosted)!;
        if (!known.NetworkKey.IsEmpty && hosted is { NetworkKey: null, RemovesNetworkKey: false })
        {
            throw new OptionException(
                $"{known.Name} has a network key on the ledger, so clients reach it only over TLS. "
                + "Start it with --node-tls true, or with --node-tls false to remove the key.");
        }

        NodeProfile profile = known.Profile with { Url = UrlOf(hosted, known), NetworkKey = hosted.NetworkKey?.PublicKey ?? default };
        if (profile.Url == known.Url.TrimEnd('/') && profile.NetworkKey.Span.SequenceEqual(known.NetworkKey.Span))
            return;
        try
        {
            TransactionBuilder change = new TransactionBuilder().Add(new ChangeNodeProfile(known.Id, profile));
            await accounts.For(hosted.Node.Account).SubmitAsync(change, cancellationToken);
            committees.Renew();
        }
        catch (Exception refused) when (refused is LedgerRefusedException or LedgerSilentException)
        {
            string news = profile.Url == known.Url.TrimEnd('/')
                ? "has another network key now, but the ledger still has the old one"
                : $"is now at {profile.Url}, but the ledger still says {known.Url}";
            throw new OptionException($"{known.Name} {news} and could not be told: {refused.Message}");
        }
    }

    /// <summary>The URL of this start if it names one; otherwise that of the ledger, with the scheme that the node speaks now.</summary>
    private static string UrlOf(HostedNode hosted, StorageNode known)
    {
        if (hosted.IsUrlGiven)
            return hosted.Node.Url.ToString().TrimEnd('/');
        bool usesTls = hosted.NetworkKey is not null;
        return (usesTls || !known.NetworkKey.IsEmpty) && Uri.TryCreate(known.Url, UriKind.Absolute, out Uri? url)
            ? HostedNode.WithScheme(url, usesTls).ToString().TrimEnd('/')
            : known.Url.TrimEnd('/');
    }
}
