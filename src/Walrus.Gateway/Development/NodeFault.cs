using System.Diagnostics.CodeAnalysis;

namespace Walrus.Gateway.Development;

/// <summary>The kinds of fault that can be injected into a storage node.</summary>
internal enum NodeFaultKind
{
    /// <summary>Clears any ongoing fault. Lost data remains missing until the node recovers it.</summary>
    None,

    /// <summary>Immediately deletes all of the node's data.</summary>
    Wipe,

    /// <summary>Immediately flips bits in stored slivers. The rate is the fraction of slivers affected.</summary>
    BitRot,

    /// <summary>The node returns incorrect bytes. The rate is the fraction of responses affected.</summary>
    Lie,

    /// <summary>The node responds slowly. The rate is the fraction of responses affected.</summary>
    Slow,

    /// <summary>The node's store rejects writes. The rate is the fraction of writes affected.</summary>
    RefuseWrites,

    /// <summary>Immediately deletes stored slivers. The rate is the fraction of blobs affected.</summary>
    DropSlivers,

    /// <summary>The node does not participate in storage challenges.</summary>
    StaySilent,

    /// <summary>The node fabricates its responses to storage challenges.</summary>
    AnswerWrongly,

    /// <summary>The node disputes every node's response in storage challenges.</summary>
    DisputeAll,
}

/// <summary>A fault to inject.</summary>
/// <param name="Kind">The kind of fault.</param>
/// <param name="Rate">The probability of the fault, from 0 to 1.</param>
/// <param name="Seed">The random seed. The same seed produces the same faults for the same requests.</param>
internal sealed record NodeFault(NodeFaultKind Kind, double Rate = 1, int Seed = 0)
{
    private static readonly Dictionary<string, NodeFaultKind> Kinds = new()
    {
        ["none"] = NodeFaultKind.None,
        ["wipe"] = NodeFaultKind.Wipe,
        ["bit-rot"] = NodeFaultKind.BitRot,
        ["lie"] = NodeFaultKind.Lie,
        ["slow"] = NodeFaultKind.Slow,
        ["refuse-writes"] = NodeFaultKind.RefuseWrites,
        ["drop-slivers"] = NodeFaultKind.DropSlivers,
        ["stay-silent"] = NodeFaultKind.StaySilent,
        ["answer-wrongly"] = NodeFaultKind.AnswerWrongly,
        ["dispute-all"] = NodeFaultKind.DisputeAll,
    };

    /// <summary>The names of all kinds.</summary>
    public static IReadOnlyCollection<string> Names => Kinds.Keys;

    /// <summary>The name of this fault's kind.</summary>
    public string Name => Kinds.Single(kind => kind.Value == Kind).Key;

    /// <summary>Parses the name of a kind.</summary>
    public static bool TryParseKind([NotNullWhen(true)] string? name, out NodeFaultKind kind)
    {
        kind = default;
        return name is not null && Kinds.TryGetValue(name, out kind);
    }
}
