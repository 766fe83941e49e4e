namespace Walrus.Consensus;

/// <summary>An action for the host to perform. The host completes each action before it starts the next (consensus 2).</summary>
internal abstract record Output
{
    /// <summary>
    /// Atomically replace the signing record and flush it to disk. If that fails, discard the other outputs and the validator.
    /// </summary>
    public sealed record Persist(SigningRecord Record) : Output;

    /// <summary>Queue a message for one node. Delivery is not guaranteed.</summary>
    public sealed record Send(NodeId To, Message Message) : Output;

    /// <summary>Queue a message for all other members of the current committee.</summary>
    public sealed record Broadcast(Message Message) : Output;

    /// <summary>Respond with <see cref="Input.TimerFired"/> after this delay, measured on a monotonic clock.</summary>
    public sealed record Schedule(TimerId Timer, long DelayMs) : Output;

    /// <summary>Start building a block with this timestamp, and respond with <see cref="Input.BlockBuilt"/>.</summary>
    public sealed record BuildBlock(ulong Height, int Round, long TimestampMs) : Output;

    /// <summary>Execute the block of an authenticated proposal, and then resubmit the proposal with its original arrival time.</summary>
    public sealed record ExecuteBlock(NodeId From, Proposal Proposal, long ArrivedMs) : Output;

    /// <summary>
    /// Write the block and its certificate durably to the journal, and respond with <see cref="Input.StartHeight"/>. This is always the
    /// last output.
    /// </summary>
    public sealed record Decide(Decision Decision) : Output;

    /// <summary>Queue decisions from the journal for one node. They must arrive in order.</summary>
    public sealed record SendDecisions(NodeId To, ulong FromHeight, int Count) : Output;

    /// <summary>Store and report the evidence of a double vote: two verified votes from one member for the same step.</summary>
    public sealed record DoubleVote(NodeId Voter, Vote First, Vote Second) : Output;

    /// <summary>A peer sent a message that an honest node would never send. The transport should throttle that peer.</summary>
    public sealed record Rejected(NodeId From, string Reason) : Output;
}
