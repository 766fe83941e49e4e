namespace Walrus.Consensus;

/// <summary>An event that the host passes to a <see cref="Validator"/> (consensus 2).</summary>
internal abstract record Input
{
    /// <summary>
    /// The first input after a start, and the next one after each <see cref="Output.Decide"/>. It also comes when the host's journal has
    /// got a decision from another node of its operator.
    /// </summary>
    public sealed record StartHeight(HeightContext Context) : Input;

    /// <summary>A message arrived. The transport must have authenticated <paramref name="From"/>.</summary>
    public sealed record Received(NodeId From, Message Message) : Input;

    public sealed record TimerFired(TimerId Timer) : Input;

    /// <summary>A valid transaction is waiting, or an empty block is due. The host repeats this at each height that has work.</summary>
    public sealed record WorkPending : Input;

    /// <summary>The answer to <see cref="Output.BuildBlock"/>: the header's hash and the encoded block.</summary>
    public sealed record BlockBuilt(Output.BuildBlock Request, Digest Header, ReadOnlyMemory<byte> Body) : Input;

    /// <summary>The operator lets a node without a signing record vote now, at the risk that it votes twice.</summary>
    public sealed record OverrideLostRecord : Input;
}

internal enum TimerKind
{
    /// <summary>One of the paper's three timeouts.</summary>
    Timeout,

    /// <summary>A vote went to the proposer, and its certificate is due.</summary>
    Fallback,

    /// <summary>The periodic check for progress.</summary>
    Resend,
}

/// <summary>Identifies a timer. The host never cancels one: a stale timer is ignored.</summary>
internal readonly record struct TimerId(TimerKind Kind, ulong Height = 0, int Round = 0, Step Step = Step.Propose);
