using System.Diagnostics;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Watching;
using Walrus.Client.Work;
using Walrus.Core;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;

namespace Walrus.Client.Writing;

/// <summary>
/// An upload in progress. It sends to all nodes and records their results in the quorum, until all nodes are done or it is disposed. It
/// owns the job and the quorum.
/// </summary>
internal sealed class RunningUpload : IAsyncDisposable
{
    // How long a blob that awaits every node waits for an idle node that it does not need, unless the options have a stall timeout.
    private static readonly TimeSpan SpareNodeWait = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _firstAnswer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly UploadJob _job;
    private readonly UploadQuorum _quorum;
    private readonly SliverBatch? _atOnce;
    private readonly SharedEncoding _encoding;
    private ITimer? _stallCheck;

    public RunningUpload(UploadJob job, UploadQuorum quorum, SliverBatch? atOnce, Func<CancellationToken, SharedEncoding> createEncoding) =>
        (_job, _quorum, _atOnce, _encoding) = (job, quorum, atOnce, createEncoding(_stop.Token));

    /// <summary>Completes when the uploads to all nodes have ended. It never fails.</summary>
    public Task Finished { get; private set; } = Task.CompletedTask;

    public void Start(CommitteeSnapshot committee, StorageNodeClients clients)
    {
        NodeUpload[] nodes = _job.CreateNodeUploads(committee, clients);
        // In-process nodes compete for the same processors. To reach the quorum sooner, spare nodes start only after the first response.
        bool hasSpares = _job is { Metadata.HasColumns: false, AwaitsEveryNode: false }
            && _atOnce is not null && Array.TrueForAll(nodes, node => node.TakesDirectly(_atOnce));

        // The certificate takes longer than any one node, so it starts first.
        _quorum.Anticipate(clients);
        var served = new Task[nodes.Length];
        for (int member = 0, weight = 0; member < nodes.Length; weight += committee.Members[member++].Weight)
        {
            bool isSpare = hasSpares && ShardWeights.IsQuorum(weight, committee.Parameters.Shards);
            served[member] = ServeAsync(member, nodes[member], isSpare ? _firstAnswer.Task : Task.CompletedTask, _stop.Token);
        }

        Finished = Task.WhenAll(served);
        if ((_job.Options.StallTimeout ?? (_job.AwaitsEveryNode ? SpareNodeWait : null)) is not { } timeout)
            return;
        _stallCheck = _job.Time.CreateTimer(_ => _quorum.FailStalledNodes(timeout, IsIdle), null, timeout, period: timeout / 10);

        // A node that is working through other uploads is slow, but has not stalled.
        bool IsIdle(int member) => nodes[member].History.Progress.TimeLeftOf(timeout) <= TimeSpan.Zero;
    }

    /// <summary>Cancels the upload, and waits until neither the source nor the slivers are being read.</summary>
    public async ValueTask DisposeAsync()
    {
        _stallCheck?.Dispose();
        await _stop.CancelAsync().ConfigureAwait(false);
        await Finished.ConfigureAwait(false);
        await _encoding.DisposeAsync().ConfigureAwait(false);
        _quorum.Dispose();
        _job.Dispose();
        _stop.Dispose();
    }

    private async Task ServeAsync(int member, NodeUpload node, Task turn, CancellationToken stop)
    {
        using Activity? trace = WalrusTelemetry.Activities.StartActivity("upload to node");
        trace?.SetTag("walrus.node", node.Name);
        try
        {
            await turn.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            Backoff backoff = _job.NewBackoff();
            for (bool isFirst = true; !await TryServeAsync(member, node, isFirst, stop).ConfigureAwait(false); isFirst = false)
            {
                if (!await _quorum.RetriesNeeded.WaitAsync(stop).ConfigureAwait(false))
                    return;
                await backoff.PauseAsync(stop).ConfigureAwait(false);
                if (_quorum.Certified.IsCompleted)
                    return;
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The upload ended before this node finished, so its result remains Unfinished.
        }
        // Any failure that is not the node's fault ends the upload.
        catch (Exception exception)
        {
            _quorum.Break(exception);
        }
    }

    /// <summary>Uploads to one node. Returns false if it failed and can be retried.</summary>
    private async Task<bool> TryServeAsync(int member, NodeUpload node, bool isFirst, CancellationToken stop)
    {
        try
        {
            // A retry uses the step-by-step protocol, which quickly detects that the node is back and sends only the missing slivers.
            // That protocol needs a registration.
            NodeConfirmation? confirmation = (isFirst || !_job.Options.IsRegistered) && _atOnce is not null
                ? await node.TrySendAtOnceAsync(_atOnce, stop).ConfigureAwait(false)
                : null;
            confirmation ??= await SendInStepsAsync(member, node, stop).ConfigureAwait(false);
            node.History.RecordConfirmation();
            _quorum.Confirm(member, confirmation);
            return true;
        }
        catch (Exception ex) when (ex is StorageNodeException or ProtocolException and not BlobTooLargeException)
        {
            // Without a span of our own, the current one is the caller's, and one node's failure does not fail the upload.
            if (Activity.Current is { } span && span.Source == WalrusTelemetry.Activities)
                span.Fail(ex);
            _encoding.StopWaitingFor(member);
            _quorum.Fail(member, ex);
            return !UploadFailure.MayRecover(ex);
        }
        finally
        {
            _firstAnswer.TrySetResult();
        }
    }

    private async Task<NodeConfirmation> SendInStepsAsync(int member, NodeUpload node, CancellationToken stop)
    {
        NodeConfirmation? confirmation = await node.PrepareAsync(stop).ConfigureAwait(false);
        _quorum.Resume(member);
        if (confirmation is null && node.LackingPairs is { Length: > 0 } lacking)
        {
            await foreach (SliverBatch batch in _encoding.BatchesAsync(member, lacking, stop).ConfigureAwait(false))
                await node.SendAsync(batch, stop).ConfigureAwait(false);
        }

        _encoding.StopWaitingFor(member);
        return confirmation ?? await node.ConfirmAsync(stop).ConfigureAwait(false);
    }
}
