using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;

namespace Walrus.Consensus.Seam;

/// <summary>An action for the host to perform. The host completes each action before it starts the next (consensus 2).</summary>
internal closed record Output
{
    /// <summary>
    /// Tells the host to atomically replace the signing record and flush it to disk. If that fails, the host must discard the other outputs
    /// and the validator.
    /// </summary>
    public sealed record Persist(SigningRecord Record) : Output;

    /// <summary>Tells the host to queue a message for one node. Delivery is not guaranteed.</summary>
    public sealed record Send(NodeId To, Message Message) : Output;

    /// <summary>Tells the host to queue a message for all other members of the current committee.</summary>
    public sealed record Broadcast(Message Message) : Output;

    /// <summary>Tells the host to send <see cref="Input.TimerFired"/> after this delay, measured on a monotonic clock.</summary>
    public sealed record Schedule(TimerId Timer, long DelayMs) : Output;

    /// <summary>Tells the host to build a block with this timestamp, and to respond with <see cref="Input.BlockBuilt"/>.</summary>
    public sealed record BuildBlock(ulong Height, int Round, long TimestampMs) : Output;

    /// <summary>
    /// Tells the host to execute the block of an authenticated proposal, and then to resubmit the proposal with its original arrival time.
    /// </summary>
    public sealed record ExecuteBlock(NodeId From, Proposal Proposal, long ArrivedMs) : Output;

    /// <summary>
    /// Tells the host to write the block and its certificate durably to the journal, and to respond with <see cref="Input.StartHeight"/>.
    /// This is always the last output.
    /// </summary>
    public sealed record Decide(Decision Decision) : Output;

    /// <summary>Tells the host to send decisions from the journal to one node. The decisions must arrive in order.</summary>
    public sealed record SendDecisions(NodeId To, ulong FromHeight, int Count) : Output;

    /// <summary>
    /// Tells the host to store and report a double vote, which is two conflicting, verified votes from one member for the same step.
    /// </summary>
    public sealed record DoubleVote(NodeId Voter, Vote First, Vote Second) : Output;

    /// <summary>A peer sent a message that an honest node would never send. The transport should throttle that peer.</summary>
    public sealed record Rejected(NodeId From, string Reason) : Output;
}
