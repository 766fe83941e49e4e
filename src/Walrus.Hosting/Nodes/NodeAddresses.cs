using Microsoft.Extensions.Hosting;
using Walrus.Grains.Health;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Hosting.Options;
using Walrus.Hosting.Transport;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Transactions;

namespace Walrus.Hosting.Nodes;

/// <summary>
/// Records the nodes' current URLs and network keys on the ledger. With a stale URL, uploads would go to whichever program listens there
/// now; with a stale key, every client would reject the node. If other operators order the ledger, the process has to catch up first, and
/// its startup does not depend on them.
/// </summary>
internal sealed class NodeAddresses(
    IReadOnlyList<HostedNode> nodes, LedgerReplica replica, CommitteeDirectory committees,
    AccountSubmitters accounts, HealthRegistry registry,
    NetworkClock clock) : BackgroundService
{
    private static readonly TimeSpan StartWait = TimeSpan.FromSeconds(10), RetryPause = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _recorded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private HostedNode[] _later = [];

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        HostedNode[] outdated = await FindOutdatedAsync(cancellationToken);
        HostedNode[] now = replica.IsRefilled ? [] : outdated;
        await Task.WhenAll(now.Select(hosted => RegisterAsync(hosted, cancellationToken)));
        _later = [.. nodes.Except(now)];
        await base.StartAsync(cancellationToken);
        if (outdated.Length > now.Length)
            await Task.WhenAny(_recorded.Task, ExecuteTask!, Task.Delay(StartWait, clock.Underlying, cancellationToken));
    }

    /// <summary>Checks the remaining nodes once they are registered on the ledger, which can be long after they start.</summary>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (_later.Length == 0)
            return;
        await replica.WaitForPositionAsync(1, stoppingToken);
        await replica.WaitUntilCurrentAsync(stoppingToken);
        HostedNode[] unknown = [.. _later.Where(hosted => Find(hosted) is null)];
        await Task.WhenAll(_later.Except(unknown).Select(hosted => KeepTryingAsync(hosted, stoppingToken)));
        _recorded.SetResult();
        await Task.WhenAll(unknown.Select(async hosted =>
        {
            for (Task moved = replica.NextMove(); Find(hosted) is null; moved = replica.NextMove())
                await moved.WaitAsync(stoppingToken);

            // The node registered after this process started, so the registered URL takes precedence.
            await KeepTryingAsync(hosted with { IsUrlGiven = false }, stoppingToken);
        }));
    }

    /// <summary>
    /// Finds the nodes whose profile on the ledger is outdated. Nodes without a configured URL or TLS setting are skipped, so that they can
    /// start even if the ledger is unreachable.
    /// </summary>
    private async Task<HostedNode[]> FindOutdatedAsync(CancellationToken cancellationToken)
    {
        HostedNode[] told = [.. nodes.Where(
            static hosted => hosted.IsUrlGiven || hosted.NetworkKey is not null || hosted.RemovesNetworkKey)];
        if (told.Length == 0)
            return [];
        await replica.WaitForPositionAsync(1, cancellationToken);
        if (!replica.OrdersByCommittee)
            await replica.CatchUpAsync(cancellationToken);
        return [.. told.Where(hosted => Find(hosted) is { } known && FindChange(hosted, known) is not null)];
    }

    private StorageNode? Find(HostedNode hosted) =>
        replica.Read(machine => machine.Nodes().FirstOrDefault(
            node => node.Account == hosted.Node.Account.Address && node.Name == hosted.Node.Name));

    private async Task KeepTryingAsync(HostedNode hosted, CancellationToken stopping)
    {
        Problem outdated = new("node_address_outdated") { Node = hosted.Node.Name };
        while (true)
        {
            try
            {
                await RegisterAsync(hosted, stopping);
                registry.Report(outdated, reason: null);
                return;
            }
            catch (TimeoutException silent)
            {
                registry.Report(outdated, $"{silent.Message} It keeps trying.");
            }

            await Task.Delay(RetryPause, clock.Underlying, stopping);
            await replica.WaitUntilCurrentAsync(stopping);
        }
    }

    /// <exception cref="TimeoutException">The failure is transient.</exception>
    /// <exception cref="OptionException">The failure is permanent.</exception>
    private async Task RegisterAsync(HostedNode hosted, CancellationToken cancellationToken)
    {
        StorageNode known = Find(hosted)!;
        if (FindChange(hosted, known) is not { } profile)
            return;
        try
        {
            TransactionBuilder change = new TransactionBuilder().Add(new ChangeNodeProfile(known.Id, profile));
            await accounts.For(hosted.Node.Account).SubmitAsync(change, cancellationToken);
            committees.Renew();
        }
        catch (Exception failure) when (failure is LedgerRefusedException or LedgerSilentException)
        {
            string news = profile.Url == known.Url.TrimEnd('/')
                ? "has another network key now, but the ledger still has the old one"
                : $"is now at {profile.Url}, but the ledger still says {known.Url}";
            string message = $"{known.Name} {news} and could not be updated: {failure.Message}";
            throw MayPass(failure) ? new TimeoutException(message, failure) : new OptionException(message);
        }
    }

    private static bool MayPass(Exception failure) => failure is LedgerSilentException
        or LedgerRefusedException { Reason: Reason.EExpiredTransaction or Reason.EWrongNonce or SubmissionRefusals.ResourceExhausted }
        or LedgerRefusedException { Reason: Reason.EFeeTooLow or Reason.EBlockFull };

    /// <summary>Returns the profile that the node should have, or null if its profile is up to date.</summary>
    private static NodeProfile? FindChange(HostedNode hosted, StorageNode known)
    {
        if (!known.NetworkKey.IsEmpty && hosted is { NetworkKey: null, RemovesNetworkKey: false })
        {
            throw new OptionException(
                $"{known.Name} has a network key on the ledger, so clients reach it only over TLS. "
                + "Start it with --node-tls true, or with --node-tls false to remove the key.");
        }

        NodeProfile profile = known.Profile with { Url = UrlOf(hosted, known), NetworkKey = hosted.NetworkKey?.PublicKey ?? default };
        return profile.Url == known.Url.TrimEnd('/') && profile.NetworkKey.Span.SequenceEqual(known.NetworkKey.Span) ? null : profile;
    }

    /// <summary>Returns the configured URL if there is one, otherwise the ledger's URL with the scheme that the node now uses.</summary>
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
