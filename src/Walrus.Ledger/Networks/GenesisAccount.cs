using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Networks;

/// <summary>An account that a network starts with.</summary>
/// <param name="Address">The account.</param>
/// <param name="Balance">The balance in FROST.</param>
[BcsRecord]
public readonly partial record struct GenesisAccount(Address Address, ulong Balance) : IBcs<GenesisAccount>;

/// <summary>A governed parameter that a network starts with.</summary>
/// <param name="Parameter">The parameter.</param>
/// <param name="Value">The parameter's value.</param>
public readonly record struct GenesisParameter(GovernedParameter Parameter, ulong Value) : IBcs<GenesisParameter>
{
    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.U16((ushort)Parameter);
        writer.U64(Value);
    }

    /// <inheritdoc/>
    public static GenesisParameter Read(ref BcsReader reader) => new((GovernedParameter)reader.U16(), reader.U64());
}
