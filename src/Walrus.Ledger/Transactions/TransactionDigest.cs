using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Hashing;

namespace Walrus.Ledger.Transactions;

/// <summary>The hash that identifies a transaction and that its sender signs. Its text form is Base58.</summary>
[JsonConverter(typeof(IdJsonConverter<TransactionDigest>)), TypeConverter(typeof(IdTypeConverter<TransactionDigest>))]
public readonly record struct TransactionDigest(Bytes32 Bytes)
    : IComparable<TransactionDigest>, IBcs<TransactionDigest>, IParsable<TransactionDigest>
{
    private const string Tag = "walrus-cloud/tx/1";

    /// <summary>Computes the digest of a transaction's canonical bytes.</summary>
    public static TransactionDigest Of(ReadOnlySpan<byte> transactionBytes) => new(LedgerHash.Tagged(Tag, transactionBytes));

    /// <summary>Parses a Base58 string that encodes exactly 32 bytes.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out TransactionDigest digest)
    {
        bool ok = Base58.TryParse(text, out Bytes32 bytes);
        digest = new TransactionDigest(bytes);
        return ok;
    }

    /// <summary>Parses the text form.</summary>
    /// <exception cref="FormatException">The text is not a transaction digest.</exception>
    public static TransactionDigest Parse(string text) => TryParse(text, out TransactionDigest parsed)
        ? parsed
        : throw new FormatException($"'{text}' is not a transaction digest: 32 bytes in base58.");

    static TransactionDigest IParsable<TransactionDigest>.Parse(string s, IFormatProvider? provider) => Parse(s);

    static bool IParsable<TransactionDigest>.TryParse(string? s, IFormatProvider? provider, out TransactionDigest result) =>
        TryParse(s, out result);

    /// <inheritdoc/>
    public int CompareTo(TransactionDigest other) => Bytes.CompareTo(other.Bytes);

    /// <summary>Formats the digest as Base58.</summary>
    public override string ToString() => Base58.Format(Bytes);

    /// <inheritdoc/>
    public void Write(BcsWriter writer) => writer.Bytes32(Bytes);

    /// <inheritdoc/>
    public static TransactionDigest Read(ref BcsReader reader) => new(reader.Bytes32());

    /// <summary>Whether <paramref name="left"/> sorts before the right operand, bytewise.</summary>
    public static bool operator <(TransactionDigest left, TransactionDigest right) => left.CompareTo(right) < 0;

    /// <summary>Whether <paramref name="left"/> sorts after the right operand, bytewise.</summary>
    public static bool operator >(TransactionDigest left, TransactionDigest right) => left.CompareTo(right) > 0;

    /// <summary>Whether <paramref name="left"/> sorts before the right operand or is equal to it.</summary>
    public static bool operator <=(TransactionDigest left, TransactionDigest right) => left.CompareTo(right) <= 0;

    /// <summary>Whether <paramref name="left"/> sorts after the right operand or is equal to it.</summary>
    public static bool operator >=(TransactionDigest left, TransactionDigest right) => left.CompareTo(right) >= 0;
}
