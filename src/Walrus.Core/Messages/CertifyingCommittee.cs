using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;
using Walrus.Core.Signatures.Curves;
using Walrus.Core.Signatures.Fields;

namespace Walrus.Core.Messages;

/// <summary>
/// The keys and weights of an epoch's committee, in the ledger's order, as needed to verify certificates. This type is immutable.
/// </summary>
public sealed class CertifyingCommittee
{
    private readonly Lazy<Point<Fp, G1>> _sumOfKeys;

    /// <summary>Creates a committee. The members must be in the ledger's order.</summary>
    /// <exception cref="ArgumentException">There are no members or more than 65535, or they have more than 65535 shards in all.</exception>
    public CertifyingCommittee(Epoch epoch, IEnumerable<CertifyingMember> members)
    {
        Epoch = epoch;
        Members = [.. members];
        Shards = Members.Sum(static member => member.Weight);
        if (Members.IsEmpty || Members.Length > ushort.MaxValue || Shards > ushort.MaxValue)
            throw new ArgumentException($"{Members.Length} members with {Shards} shards do not make a committee.", nameof(members));
        _sumOfKeys = new Lazy<Point<Fp, G1>>(() => BlsPublicKey.Sum(Members.Select(static member => member.Key)));
    }

    /// <summary>The epoch in which this committee's certificates are valid.</summary>
    public Epoch Epoch { get; }

    /// <summary>The members. Certificates identify a member by its index in this array.</summary>
    public ImmutableArray<CertifyingMember> Members { get; }

    /// <summary>The total number of shards of all members, n.</summary>
    public int Shards { get; }

    /// <summary>Returns the total number of shards that the given members hold.</summary>
    /// <param name="signers">The positions of the members, without duplicates.</param>
    public int WeightOf(ImmutableArray<ushort> signers) => signers.Sum(signer => Members[signer].Weight);

    /// <summary>
    /// Returns the sum of the signers' keys. If most members signed, it subtracts the other keys from the total, which is faster.
    /// </summary>
    internal Point<Fp, G1> SumOfKeys(ImmutableArray<ushort> signers)
    {
        if (2 * signers.Length < Members.Length)
            return BlsPublicKey.Sum(signers.Select(signer => Members[signer].Key));
        HashSet<ushort> present = [.. signers];
        IEnumerable<CertifyingMember> absent = Members.Where((_, index) => !present.Contains((ushort)index));
        return _sumOfKeys.Value - BlsPublicKey.Sum(absent.Select(static member => member.Key));
    }
}
