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
        new("bit-rot", "Bit rot", "The node finds and repairs flipped bits during a scrub or a read.", true),
        new("drop-slivers", "Lost slivers", "The node rebuilds them from the other nodes.", true),
        new("wipe", "Disk wipe", "The node rebuilds everything from the other nodes.", false),
        new("lie", "Corrupt responses", "Readers detect the wrong bytes and use other nodes.", true),
        new("slow", "Slow responses", "Readers use faster nodes.", true),
        new("refuse-writes", "Rejected writes", "Blobs are certified without the node, and it catches up later.", true),
        new("stay-silent", "No challenge answers", "The node proves no shards and earns nothing.", false),
        new("answer-wrongly", "Wrong challenge answers", "The other nodes dispute them, and the node earns nothing.", false),
        new("dispute-all", "False disputes", "The node disputes all others, but one node alone cannot refute an answer.", false),
        new("none", "No fault", "Clears the fault. Lost data stays lost until it is rebuilt.", false),
    ];
}
