namespace Walrus.Consensus;

/// <summary>An action for the host, which completes each one before it starts the next (consensus 2).</summary>
internal abstract record Output
{
    /// <summary>Replace the signing record atomically, and sync it. If that fails, drop the other outputs and the validator.</summary>
    public sealed record Persist(SigningRecord Record) : Output;

    /// <summary>Queue a message for one node. It may be lost.</summary>
    public sealed record Send(NodeId To, Message Message) : Output;

    /// <summary>Queue a message for all other members of the current committee.</summary>
    public sealed record Broadcast(Message Message) : Output;

    /// <summary>Answer with <see cref="Input.TimerFired"/> after this time on the steady clock.</summary>
    public sealed record Schedule(TimerId Timer, long DelayMs) : Output;

    /// <summary>Start building a block with this date, and answer with <see cref="Input.BlockBuilt"/>.</summary>
    public sealed record BuildBlock(ulong Height, int Round, long TimestampMs) : Output;

    /// <summary>Execute the block of a genuine proposal, and then pass the proposal in again with the time of its arrival.</summary>
    public sealed record ExecuteBlock(NodeId From, Proposal Proposal, long ArrivedMs) : Output;

    /// <summary>Sync the block and its certificate to the journal, and answer with <see cref="Input.StartHeight"/>. Always last.</summary>
    public sealed record Decide(Decision Decision) : Output;

    /// <summary>Queue decisions from the journal for one node. They must arrive in order.</summary>
    public sealed record SendDecisions(NodeId To, ulong FromHeight, int Count) : Output;

    /// <summary>Keep and show the evidence: two verified votes of one member for one step.</summary>
    public sealed record DoubleVote(NodeId Voter, Vote First, Vote Second) : Output;

    /// <summary>A peer sent something that an honest node never sends. The transport should slow it down.</summary>
    public sealed record Rejected(NodeId From, string Reason) : Output;
}
