using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Hashing;

namespace Walrus.Ledger.Networks;

/// <summary>The hash of a genesis, which identifies the network that a transaction or block belongs to.</summary>
[JsonConverter(typeof(IdJsonConverter<NetworkId>)), TypeConverter(typeof(IdTypeConverter<NetworkId>))]
public readonly record struct NetworkId(Bytes32 Bytes) : IBcs<NetworkId>, IParsable<NetworkId>
{
    private const string Tag = "walrus-cloud/genesis/1";

    /// <summary>Computes the id of the network that starts from <paramref name="genesis"/>.</summary>
    public static NetworkId Of(Genesis genesis) => new(LedgerHash.Tagged(Tag, BcsFormat.ToBytes(genesis)));

    /// <summary>Parses <c>0x</c> and exactly 64 hexadecimal digits.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out NetworkId id)
    {
        bool ok = Bytes32.TryParse(text is ['0', 'x', .. string digits] ? digits : null, out Bytes32 bytes);
        id = new NetworkId(bytes);
        return ok;
    }

    /// <summary>Parses the text form.</summary>
    /// <exception cref="FormatException">The text is not a network id.</exception>
    public static NetworkId Parse(string text) => TryParse(text, out NetworkId parsed)
        ? parsed
        : throw new FormatException($"'{text}' is not a network id: 0x and 64 hexadecimal digits.");

    static NetworkId IParsable<NetworkId>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<NetworkId>.TryParse(string? s, IFormatProvider? provider, out NetworkId result) => TryParse(s, out result);

    /// <summary>Formats the id as <c>0x</c> followed by 64 lowercase hexadecimal digits.</summary>
    public override string ToString() => "0x" + Bytes;

    /// <inheritdoc/>
    public void Write(BcsWriter writer) => writer.Bytes32(Bytes);

    /// <inheritdoc/>
    public static NetworkId Read(ref BcsReader reader) => new(reader.Bytes32());
}
