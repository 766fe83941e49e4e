using Microsoft.Extensions.Hosting;
using Walrus.Client.Health;
using Walrus.Hosting.Options;
using Walrus.Hosting.Transport;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Nodes;

/// <summary>
/// Records the nodes' current URLs and network keys on the ledger. With a stale URL, uploads would go to whichever program listens there
/// now; with a stale key, every client would reject the node. If other operators order the ledger, the process has to catch up first, and
/// its startup does not depend on them.
/// </summary>
internal sealed class NodeAddresses(
    IReadOnlyList<HostedNode> nodes, LedgerReplica replica, CommitteeDirectory committees,
    AccountSubmitters accounts, HealthRegistry registry, NetworkClock clock) : IWakingJob, IHostedService
{
    private static readonly TimeSpan StartWait = TimeSpan.FromSeconds(10), RetryPause = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _recorded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The nodes whose addresses still need to be recorded on the ledger after startup. StepAsync records them.
    private readonly TaskCompletionSource<HostedNode[]> _later = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private HostedNode[]? _pending;
    private bool _mustCatchUp = true;

    public JobOptions Options { get; } = new("node_addresses");

    public Task NextWakeUp() => replica.NextMove();

    public bool IsFatal(Exception failure) => failure is OptionException;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        HostedNode[] outdated = await FindOutdatedAsync(cancellationToken);
        HostedNode[] now = replica.IsRefilled ? [] : outdated;

        // The ledger may be unreachable for a moment, such as while its orderer moves in a rolling restart. StepAsync then keeps trying.
        bool[] isRecorded = await Task.WhenAll(now.Select(hosted => TryRegisterAsync(hosted, cancellationToken)));
        now = [.. now.Where((_, index) => isRecorded[index])];
        _later.SetResult([.. nodes.Except(now)]);

        // Wait briefly for StepAsync to update the remaining addresses. It is already running in the background.
        if (outdated.Length > now.Length)
            await Task.WhenAny(_recorded.Task, Task.Delay(StartWait, clock.Underlying, cancellationToken));
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Checks the remaining nodes once they are registered on the ledger, which can be long after they start.</summary>
    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        HostedNode[] later = await _later.Task.WaitAsync(cancellationToken);
        if (_mustCatchUp && later is not [])
            await replica.WaitUntilCurrentAsync(cancellationToken);
        // Ignore the configured URL of a node that is not on the ledger yet. The operator will supply a URL when registering the node, and
        // that URL must not be overwritten.
        _pending ??= [.. later.Select(hosted => Find(hosted) is null ? hosted with { IsUrlGiven = false } : hosted)];
        HostedNode[] known = [.. _pending.Where(hosted => Find(hosted) is not null)];
        bool[] isRecorded = await Task.WhenAll(known.Select(hosted => TryRegisterAsync(hosted, cancellationToken)));
        _pending = [.. _pending.Except(known.Where((_, index) => isRecorded[index]))];
        _mustCatchUp = isRecorded.Contains(false);
        if (_mustCatchUp)
            return StepResult.More with { Rest = Task.Delay(RetryPause, clock.Underlying, cancellationToken) };
        _recorded.TrySetResult();
        return _pending is [] ? StepResult.Finished : StepResult.Done;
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

    private async Task<bool> TryRegisterAsync(HostedNode hosted, CancellationToken stopping)
    {
        Problem outdated = new(Problems.NodeAddressOutdated) { Node = hosted.Node.Name };
        try
        {
            await RegisterAsync(hosted, stopping);
            registry.Report(outdated, reason: null);
            return true;
        }
        catch (TimeoutException exception)
        {
            registry.Report(outdated, $"{exception.Message} It keeps trying.");
            return false;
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
        catch (Exception ex) when (ex is LedgerRefusedException or LedgerSilentException)
        {
            string news = profile.Url == known.Url.TrimEnd('/')
                ? "has another network key now, but the ledger still has the old one"
                : $"is now at {profile.Url}, but the ledger still says {known.Url}";
            string message = $"{known.Name} {news} and could not be updated: {ex.Message}";
            throw MayPass(ex) ? new TimeoutException(message, ex) : new OptionException(message);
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
