using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;

namespace Walrus.Consensus.Seam;

/// <summary>An event that the host passes to a <see cref="Validator"/> (consensus 2).</summary>
internal closed record Input
{
    /// <summary>
    /// Starts a height. The host sends this input first after startup, and again after every <see cref="Output.Decide"/>. The host also
    /// sends it when the journal receives a decision from another node of the same operator.
    /// </summary>
    public sealed record StartHeight(HeightContext Context) : Input;

    /// <summary>Delivers a message from another node. The transport must have authenticated <paramref name="From"/>.</summary>
    public sealed record Received(NodeId From, Message Message) : Input;

    public sealed record TimerFired(TimerId Timer) : Input;

    /// <summary>
    /// Reports that a block is needed, because a valid transaction is waiting or an empty block is due. The host sends this input at every
    /// height where that is the case.
    /// </summary>
    public sealed record WorkPending : Input;

    /// <summary>The response to <see cref="Output.BuildBlock"/>. It contains the header's hash and the encoded block.</summary>
    public sealed record BlockBuilt(Output.BuildBlock Request, Digest Header, ReadOnlyMemory<byte> Body) : Input;

    /// <summary>The operator allows a node without a signing record to vote immediately, and accepts the risk of a double vote.</summary>
    public sealed record OverrideLostRecord : Input;
}

internal enum TimerKind
{
    /// <summary>The timeout of the propose, prevote or precommit step.</summary>
    Timeout,

    /// <summary>Expires when the proposer has taken too long to send the certificate that includes this node's vote.</summary>
    Fallback,

    /// <summary>The periodic check for progress.</summary>
    Resend,
}

/// <summary>Identifies a timer. The host never cancels timers, because stale timers are ignored.</summary>
internal readonly record struct TimerId(TimerKind Kind, ulong Height = 0, int Round = 0, Step Step = Step.Propose);
