using System.Threading.Channels;
using Walrus.Consensus;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;
using Walrus.Runtime.Consensus.Voters;

namespace Walrus.Runtime.Consensus;

/// <summary>An event that the <see cref="ConsensusLoop"/> must handle.</summary>
internal closed record LoopEvent
{
    public sealed record Received(NodeId From, NodeId To, Message Message) : LoopEvent;

    /// <summary>One of this validator's timers has fired. The voter may have replaced the validator since.</summary>
    public sealed record TimerFired(Voter Voter, Validator? Validator, TimerId Timer) : LoopEvent;

    public sealed record Built(Voter Voter, Input.BlockBuilt? Block) : LoopEvent;

    public sealed record Executed(Voter Voter, Output.ExecuteBlock Request) : LoopEvent;

    /// <summary>A member's health report says that it is at this height.</summary>
    public sealed record FoundAhead(NodeId Peer, ulong Height) : LoopEvent;

    /// <summary>A peer's unverified decisions. The list is empty if the request failed.</summary>
    public sealed record Fetched(NodeId Peer, List<Decision> Decisions) : LoopEvent;

    /// <summary>Background work threw an exception, which the loop rethrows.</summary>
    public sealed record Failed(Exception Failure) : LoopEvent;

    /// <summary>A marker that completes when the loop reaches it in the queue.</summary>
    public sealed record Reached(TaskCompletionSource Done) : LoopEvent;

    /// <summary>The pool or the replica may have changed.</summary>
    public sealed record Woken : LoopEvent;
}

/// <summary>The event queue of the consensus loop. Any thread may post events.</summary>
internal sealed class LoopEvents
{
    private readonly Channel<LoopEvent> _queue = Channel.CreateUnbounded<LoopEvent>();
    private int _isWoken;

    public bool IsEmpty => _queue.Reader.Count == 0;

    public void Post(LoopEvent next)
    {
        if (!_queue.Writer.TryWrite(next) && next is LoopEvent.Reached reached)
            reached.Done.SetCanceled();
    }

    /// <summary>Triggers an iteration of the loop. Repeated calls are coalesced.</summary>
    public void Wake()
    {
        if (Interlocked.Exchange(ref _isWoken, 1) == 0)
            Post(new LoopEvent.Woken());
    }

    /// <summary>Completes when the loop has handled everything that was posted before.</summary>
    public Task WhenHandledAsync()
    {
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(new LoopEvent.Reached(done));
        return done.Task;
    }

    public LoopEvent? Take()
    {
        if (_queue.Reader.TryRead(out LoopEvent? next) && next is LoopEvent.Woken)
            Interlocked.Exchange(ref _isWoken, 0);
        return next;
    }

    public async ValueTask WaitAsync(CancellationToken cancellationToken) => await _queue.Reader.WaitToReadAsync(cancellationToken);

    /// <summary>Stops accepting events, and cancels all callers that are waiting for an event to be handled.</summary>
    public void Close()
    {
        _queue.Writer.TryComplete();
        while (Take() is { } left)
            (left as LoopEvent.Reached)?.Done.SetCanceled();
    }
}
