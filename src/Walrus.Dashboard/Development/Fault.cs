using System.Collections.Immutable;

namespace Walrus.Dashboard.Development;

/// <summary>A kind of fault that can be injected into a storage node.</summary>
/// <param name="Name">The fault's name in the development controls.</param>
/// <param name="Title">A short title for display.</param>
/// <param name="Meaning">A description of the expected effect.</param>
/// <param name="HasRate">Whether the fault can be limited to a fraction of the data or requests.</param>
internal sealed record Fault(string Name, string Title, string Meaning, bool HasRate)
{
    /// <summary>All kinds of fault.</summary>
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
