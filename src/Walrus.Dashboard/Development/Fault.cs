using System.Collections.Immutable;

namespace Walrus.Dashboard.Development;

/// <summary>How a storage node can be made to fail.</summary>
/// <param name="Name">Its name in the development controls.</param>
/// <param name="Title">What it does, in a few words.</param>
/// <param name="Meaning">What to expect.</param>
/// <param name="HasRate">Whether it can strike a part only.</param>
public sealed record Fault(string Name, string Title, string Meaning, bool HasRate)
{
    /// <summary>All of them.</summary>
    public static ImmutableArray<Fault> All { get; } =
    [
        new("bit-rot", "Flip bits on its disk", "It finds and repairs them when it scrubs its disk, or when a client reads them.", true),
        new("drop-slivers", "Lose slivers", "It rebuilds them from the other nodes.", true),
        new("wipe", "Lose the whole disk", "It rebuilds everything from the other nodes.", false),
        new("lie", "Give wrong bytes", "Readers notice, and ask others.", true),
        new("slow", "Answer late", "Readers use the nodes that answer sooner.", true),
        new("refuse-writes", "Take no writes", "Blobs are certified without it. It catches up later.", true),
        new("stay-silent", "Stay silent in storage challenges", "None of its shards is proven, and it earns nothing.", false),
        new("answer-wrongly", "Make up answers in storage challenges", "The others dispute them, and it earns nothing.", false),
        new("dispute-all", "Dispute all other nodes in storage challenges", "A single node cannot refute another.", false),
        new("none", "Behave again", "What it lost stays lost until it is rebuilt.", false),
    ];
}
