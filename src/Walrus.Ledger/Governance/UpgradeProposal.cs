using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Governance;

/// <summary>An immutable record of the votes for one digest of new code.</summary>
/// <param name="Epoch">The epoch in which the votes are valid.</param>
/// <param name="Version">The version that the code would have.</param>
/// <param name="Weight">The total weight of the voters, in shards.</param>
/// <param name="Voters">The nodes that voted.</param>
internal sealed record UpgradeProposal(Epoch Epoch, ulong Version, int Weight, ImmutableSortedSet<ObjectId> Voters)
{
    internal void Write(BcsWriter writer)
    {
        writer.U32(Epoch.Value);
        writer.U64(Version);
        writer.U16((ushort)Weight);
        writer.Vector(Voters);
    }

    internal static UpgradeProposal Read(ref BcsReader reader) =>
        new(new Epoch(reader.U32()), reader.U64(), reader.U16(), [.. reader.Vector<ObjectId>()]);
}

/// <summary>An immutable record of the code version that the network has agreed on.</summary>
/// <param name="Version">The version of the most recently authorized code.</param>
/// <param name="Authorized">The digest of the code that is authorized but not yet committed.</param>
/// <param name="Package">The id of the most recently committed code, or null for the genesis code.</param>
/// <param name="StateVersion">The version the state was migrated to.</param>
internal sealed record CodeVersion(ulong Version, Bytes32? Authorized, ObjectId? Package, ulong StateVersion)
{
    internal static readonly CodeVersion Initial = new(1, null, null, 1);

    internal void Write(BcsWriter writer)
    {
        writer.U64(Version);
        writer.Option(Authorized, static (w, digest) => w.Bytes32(digest));
        writer.Option(Package, static (w, package) => w.Value(package));
        writer.U64(StateVersion);
    }

    internal static CodeVersion Read(ref BcsReader reader) => new(
        reader.U64(),
        reader.Option(static (ref BcsReader r) => r.Bytes32()),
        reader.Option(static (ref BcsReader r) => ObjectId.Read(ref r)),
        reader.U64());
}
