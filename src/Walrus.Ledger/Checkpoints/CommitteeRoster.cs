using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Hashing;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Checkpoints;

/// <summary>A member of a roster: <c>node id 32 ‖ BLS key 48 ‖ weight u16</c>.</summary>
/// <param name="Node">The node's id.</param>
/// <param name="Key">The node's signing key in the roster's epoch.</param>
/// <param name="Weight">The number of shards that the node holds.</param>
[BcsRecord]
internal readonly partial record struct RosterMember(ObjectId Node, BlsPublicKey Key, ushort Weight) : IBcs<RosterMember>;

/// <summary>
/// An immutable list of a committee's members with their keys and weights, which is needed to verify checkpoints. Block headers contain the
/// hash of the members. BCS: <c>epoch u32 ‖ members</c>.
/// </summary>
internal sealed class CommitteeRoster : IBcs<CommitteeRoster>
{
    private const int MemberLength = Bytes32.Length + BlsPublicKey.Length + sizeof(ushort);

    private readonly Lazy<CertifyingCommittee> _certifying;

    /// <summary>Creates the roster of the committee that serves in <paramref name="epoch"/>.</summary>
    /// <exception cref="ArgumentException">
    /// The list is empty or not sorted by id, a member has no shards, or the members have more than 65535 shards in total.
    /// </exception>
    public CommitteeRoster(Epoch epoch, ImmutableArray<RosterMember> members)
    {
        if (Flaw(members) is { } flaw)
            throw new ArgumentException(flaw, nameof(members));
        Epoch = epoch;
        Members = members;
        Hash = LedgerHash.Of(MembersToBytes());
        _certifying = new Lazy<CertifyingCommittee>(() => new CertifyingCommittee(
            epoch, members.Select(static member => new CertifyingMember(member.Key, member.Weight))));
    }

    /// <summary>The epoch in which the committee serves.</summary>
    public Epoch Epoch { get; }

    /// <summary>The members in certificate order, which is by ascending id.</summary>
    public ImmutableArray<RosterMember> Members { get; }

    /// <summary>The hash of the members that is stored in block headers.</summary>
    public Bytes32 Hash { get; }

    /// <summary>The committee in the form that is used to verify certificates.</summary>
    public CertifyingCommittee Certifying => _certifying.Value;

    /// <summary>Creates the roster of a ledger committee.</summary>
    /// <exception cref="ArgumentException">The committee has no members, as in epoch 0, where nothing can be certified.</exception>
    public static CommitteeRoster Of(Committee committee)
    {
        ArgumentNullException.ThrowIfNull(committee);
        return new CommitteeRoster(
            committee.Epoch,
            [.. committee.Members.Select(static member => new RosterMember(member.Node, member.Key, (ushort)member.Weight))]);
    }

    /// <summary>Derives the committee of epoch 1 from the genesis alone. A light client can use it as its starting point.</summary>
    /// <exception cref="Errors.LedgerException">The genesis is invalid.</exception>
    public static CommitteeRoster First(Genesis genesis, LedgerOptions? options = null) =>
        Of(new LedgerMachine(genesis, new CertificateVerifier(), options).CurrentCommittee);

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.U32(Epoch.Value);
        WriteMembers(writer);
    }

    /// <inheritdoc/>
    public static CommitteeRoster Read(ref BcsReader reader) => ReadMembers(new Epoch(reader.U32()), ref reader);

    internal void WriteMembers(BcsWriter writer) => writer.Vector(Members);

    internal static CommitteeRoster ReadMembers(Epoch epoch, ref BcsReader reader)
    {
        ImmutableArray<RosterMember> members =
            [.. reader.Vector(static (ref BcsReader r) => RosterMember.Read(ref r), MemberLength)];
        return Flaw(members) is { } flaw ? throw new BcsException(flaw) : new CommitteeRoster(epoch, members);
    }

    private byte[] MembersToBytes()
    {
        BcsWriter writer = new(1 + MemberLength * Members.Length);
        WriteMembers(writer);
        return writer.ToArray();
    }

    private static string? Flaw(ImmutableArray<RosterMember> members)
    {
        if (members.IsDefaultOrEmpty)
            return "A committee without members certifies nothing.";
        for (int i = 1; i < members.Length; i++)
        {
            if (members[i - 1].Node.CompareTo(members[i].Node) >= 0)
                return $"Member {i} of the committee is out of order.";
        }

        if (members.Any(static member => member.Weight == 0))
            return "A member of the committee has no shards.";
        return members.Sum(static member => (long)member.Weight) > ushort.MaxValue ? "The committee has more than 65535 shards." : null;
    }
}
