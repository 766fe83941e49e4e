using System.Buffers.Binary;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Governance;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Networks;

/// <summary>
/// Encodes genesis settings that the format of release 1.0 has no fields for (ledger format 6). Each setting is stored as a mark, which is
/// an empty account at a reserved address. Release 1.0 clients accept any account, but reject a new field or parameter.
/// </summary>
internal static class GenesisMarks
{
    private const int HalfLength = Bytes32.Length / 2;

    // An address is the hash of a key, so nobody can have the key for an address with one of these prefixes.
    private static ReadOnlySpan<byte> FeaturePrefix => "walrus-cloud/genesis-feature/1"u8;

    private static ReadOnlySpan<byte> OwnerPrefix => "walrus/stake/1"u8;

    private static ReadOnlySpan<byte> ParameterPrefix => "walrus/genesis-param/1"u8;

    public static bool IsReserved(Address address) =>
        (Suffix(address, FeaturePrefix) ?? Suffix(address, OwnerPrefix) ?? Suffix(address, ParameterPrefix)) is not null;

    /// <summary>Returns a copy of the genesis with a feature that is active from block 1.</summary>
    public static Genesis With(this Genesis genesis, Feature feature)
    {
        Span<byte> number = stackalloc byte[sizeof(ushort)];
        BinaryPrimitives.WriteUInt16LittleEndian(number, (ushort)feature);
        return genesis.WithMark([.. FeaturePrefix, .. number]);
    }

    /// <summary>
    /// Returns a copy of the genesis with the features that a new network starts with. The set of features depends on whether the network
    /// is for production, and on whether its committee agrees on blocks by consensus.
    /// </summary>
    public static Genesis WithNewRules(this Genesis genesis, bool isProduction = false)
    {
        bool ordersByCommittee = genesis.Parameters.Contains(new GenesisParameter(GovernedParameter.CommitteeOrdering, 1));
        return Features.NewRulesFor(ordersByCommittee, isProduction).Aggregate(genesis, With);
    }

    /// <summary>
    /// Returns a copy of the genesis in which the disk speed for challenges is divided by the number of nodes that share a disk.
    /// </summary>
    public static Genesis WithNodesPerDisk(this Genesis genesis, int nodes)
    {
        GovernedParameterBounds speed = GovernedParameters.Of(GovernedParameter.ChallengeBytesPerSecond);
        GenesisParameter share = new(speed.Parameter, Math.Max(speed.Default / (ulong)nodes, speed.Min));
        return nodes == 1 ? genesis : genesis.WithMark([.. ParameterPrefix, .. BcsFormat.ToBytes(share)]);
    }

    /// <summary>
    /// Returns the parameter values that are stored as marks. A value is ignored unless the genesis also enables the feature that the
    /// parameter requires.
    /// </summary>
    public static IEnumerable<GenesisParameter> ParametersOf(Genesis genesis) =>
        genesis.Accounts.Select(static account => Suffix(account.Address, ParameterPrefix))
            .OfType<byte[]>()
            .Select(static bytes => BcsFormat.FromBytes<GenesisParameter>(bytes))
            .Where(set => GovernedParameters.RequiredFeature(set.Parameter) is { } feature && FeaturesOf(genesis).Contains(feature));

    /// <summary>
    /// Returns a copy of the genesis in which another account owns a node's initial stake. The owner's address is split across two marks.
    /// </summary>
    public static Genesis WithStakeOwner(this Genesis genesis, int node, Address owner)
    {
        byte[] bytes = owner.Bytes.ToArray();
        return genesis
            .WithMark([.. OwnerPrefix, (byte)node, 0, .. bytes[..HalfLength]])
            .WithMark([.. OwnerPrefix, (byte)node, 1, .. bytes[HalfLength..]]);
    }

    /// <summary>Returns the features that a genesis enables, including features that this release does not know.</summary>
    public static IEnumerable<Feature> FeaturesOf(Genesis genesis) =>
        genesis.Accounts.Select(static account => Suffix(account.Address, FeaturePrefix))
            .OfType<byte[]>()
            .Select(static number => (Feature)BinaryPrimitives.ReadUInt16LittleEndian(number));

    /// <summary>Returns the owner of a node's initial stake.</summary>
    public static Address StakeOwnerOf(Genesis genesis, int node) => (FindHalves(genesis, node, 0), FindHalves(genesis, node, 1)) switch
    {
        ([var first], [var second]) => new Address(new Bytes32([.. first, .. second])),
        _ => genesis.Nodes[node].Account,
    };

    /// <summary>
    /// Applies the features and parameters in the genesis marks as the last step of block 0. It emits no events, so that every release
    /// computes the same block and first committee.
    /// </summary>
    public static void SwitchOnFeatures(LedgerState state, Genesis genesis)
    {
        GovernanceState governance = state.Markets.Governance.Value;
        foreach ((GovernedParameter parameter, ulong value) in ParametersOf(genesis))
            governance = governance.With(parameter, value);
        IEnumerable<KeyValuePair<Feature, Epoch>> marked = FeaturesOf(genesis).Select(feature => KeyValuePair.Create(feature, state.Now));
        state.Markets.Governance.Value = governance with { Features = governance.Features.AddRange(marked) };
    }

    private static Genesis WithMark(this Genesis genesis, byte[] address)
    {
        GenesisAccount mark = new(new Address(new Bytes32(address)), Balance: 0);
        IEnumerable<GenesisAccount> accounts = genesis.Accounts.UnionBy([mark], static account => account.Address);
        return genesis with { Accounts = [.. accounts.OrderBy(static account => account.Address)] };
    }

    private static byte[][] FindHalves(Genesis genesis, int node, byte half)
    {
        byte[] prefix = [.. OwnerPrefix, (byte)node, half];
        return [.. genesis.Accounts.Select(account => Suffix(account.Address, prefix)).OfType<byte[]>()];
    }

    private static byte[]? Suffix(Address address, ReadOnlySpan<byte> prefix)
    {
        Span<byte> bytes = stackalloc byte[Bytes32.Length];
        address.Bytes.CopyTo(bytes);
        return bytes.StartsWith(prefix) ? bytes[prefix.Length..].ToArray() : null;
    }
}
