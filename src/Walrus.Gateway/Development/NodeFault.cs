using System.Diagnostics.CodeAnalysis;

namespace Walrus.Gateway.Development;

/// <summary>How a storage node is made to fail.</summary>
public enum NodeFaultKind
{
    /// <summary>Not at all, from now on. What it lost stays lost until it is recovered.</summary>
    None,

    /// <summary>Everything it stores is gone at once.</summary>
    Wipe,

    /// <summary>Bits of slivers that it stores flip at once; the rate is the share of slivers.</summary>
    BitRot,

    /// <summary>It gives wrong bytes from now on; the rate is the share of answers.</summary>
    Lie,

    /// <summary>It answers late from now on; the rate is the share of answers.</summary>
    Slow,

    /// <summary>Its store takes no writes from now on; the rate is the share of writes.</summary>
    RefuseWrites,

    /// <summary>Slivers that it stores are gone at once; the rate is the share of blobs.</summary>
    DropSlivers,

    /// <summary>From now on it has no part in storage challenges.</summary>
    StaySilent,

    /// <summary>From now on it makes up its answers in storage challenges.</summary>
    AnswerWrongly,

    /// <summary>From now on it disputes the answers of all nodes in storage challenges.</summary>
    DisputeAll,
}

/// <summary>A fault to inject.</summary>
/// <param name="Kind">What happens.</param>
/// <param name="Rate">How often, from 0 to 1.</param>
/// <param name="Seed">Draws when and where: the same seed does the same to the same requests.</param>
public sealed record NodeFault(NodeFaultKind Kind, double Rate = 1, int Seed = 0)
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

    /// <summary>Name of the kind.</summary>
    public string Name => Kinds.Single(kind => kind.Value == Kind).Key;

    /// <summary>Reads the name of a kind.</summary>
    public static bool TryParseKind([NotNullWhen(true)] string? name, out NodeFaultKind kind)
    {
        kind = default;
        return name is not null && Kinds.TryGetValue(name, out kind);
    }
}
