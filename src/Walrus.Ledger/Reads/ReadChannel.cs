using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Reads;

/// <summary>The reader and the gateway of a payment channel. Each pair has one channel.</summary>
/// <param name="Reader">The account that reads and pays.</param>
/// <param name="Gateway">The account that settles.</param>
internal readonly record struct ChannelParties(Address Reader, Address Gateway) : IComparable<ChannelParties>
{
    /// <inheritdoc/>
    public int CompareTo(ChannelParties other) =>
        Reader.CompareTo(other.Reader) is not 0 and int order ? order : Gateway.CompareTo(other.Gateway);

    /// <summary>Whether <paramref name="left"/> sorts before the right operand.</summary>
    public static bool operator <(ChannelParties left, ChannelParties right) => left.CompareTo(right) < 0;

    /// <summary>Whether <paramref name="left"/> sorts after the right operand.</summary>
    public static bool operator >(ChannelParties left, ChannelParties right) => left.CompareTo(right) > 0;

    /// <summary>Whether <paramref name="left"/> sorts before the right operand or is equal to it.</summary>
    public static bool operator <=(ChannelParties left, ChannelParties right) => left.CompareTo(right) <= 0;

    /// <summary>Whether <paramref name="left"/> sorts after the right operand or is equal to it.</summary>
    public static bool operator >=(ChannelParties left, ChannelParties right) => left.CompareTo(right) >= 0;
}

/// <summary>A reader's balance with one gateway. Immutable.</summary>
/// <param name="Id">The channel's id. A reopened channel gets a new id, which invalidates old vouchers.</param>
/// <param name="Parties">The reader and the gateway.</param>
/// <param name="Balance">The balance in FROST. Only settlements reduce it, until the reader withdraws it after the closing delay.</param>
/// <param name="SettledBytes">The unencoded bytes that have been paid for so far.</param>
/// <param name="WithdrawableFrom">
/// The first epoch in which the reader may withdraw the balance, or null if the channel is not closing.
/// </param>
internal sealed record ReadChannel(ObjectId Id, ChannelParties Parties, ulong Balance, ulong SettledBytes, Epoch? WithdrawableFrom)
{
    internal void Write(BcsWriter writer)
    {
        writer.Value(Id);
        writer.Value(Parties.Reader);
        writer.Value(Parties.Gateway);
        writer.U64(Balance);
        writer.U64(SettledBytes);
        writer.Option(WithdrawableFrom, static (w, epoch) => w.U32(epoch.Value));
    }

    internal static ReadChannel Read(ref BcsReader reader) => new(
        ObjectId.Read(ref reader),
        new ChannelParties(Address.Read(ref reader), Address.Read(ref reader)),
        reader.U64(),
        reader.U64(),
        reader.Option(static (ref BcsReader r) => new Epoch(r.U32())));
}
