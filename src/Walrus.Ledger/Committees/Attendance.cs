using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Committees;

/// <summary>The nodes that have stopped attesting (control plane 4.9). Immutable.</summary>
/// <param name="Silent">The members that did not attest in the last epoch, although a quorum did.</param>
/// <param name="Absent">
/// The nodes that are excluded from selection, regardless of their stake, until their own accounts ask to rejoin.
/// </param>
internal sealed record Attendance(ImmutableSortedSet<ObjectId> Silent, ImmutableSortedSet<ObjectId> Absent)
{
    public static readonly Attendance Full = new([], []);

    public void Write(BcsWriter writer)
    {
        writer.Vector(Silent, static (w, node) => w.Value(node));
        writer.Vector(Absent, static (w, node) => w.Value(node));
    }

    public static Attendance Read(ref BcsReader reader) => new(ReadNodes(ref reader), ReadNodes(ref reader));

    private static ImmutableSortedSet<ObjectId> ReadNodes(ref BcsReader reader) =>
        [.. reader.Vector(static (ref BcsReader r) => ObjectId.Read(ref r), Bytes32.Length).RequireAscending(static node => node)];
}
