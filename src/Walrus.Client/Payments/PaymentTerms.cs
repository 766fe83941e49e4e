using System.Collections.Immutable;
using System.Globalization;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Payments;

/// <summary>
/// A gateway's terms for a read. A 402 response carries them as strings in its metadata: decimal amounts, and ids in their usual format.
/// </summary>
/// <param name="Gateway">The gateway's account, which is the payee of its channels.</param>
/// <param name="PricePerMib">The price in FROST per MiB. Sizes are rounded up to whole MiB.</param>
/// <param name="LeastExpiry">The epoch in which a voucher must still be valid.</param>
/// <param name="ReadBytes">The number of unencoded bytes requested.</param>
/// <param name="Channel">The reader's channel, or null if the reader has none or did not identify itself.</param>
internal sealed record PaymentTerms(Address Gateway, ulong PricePerMib, Epoch LeastExpiry, ulong ReadBytes, ChannelTerms? Channel)
{
    /// <summary>Converts the terms to error envelope metadata.</summary>
    public ImmutableSortedDictionary<string, string> ToMetadata()
    {
        var metadata = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        metadata["gateway"] = Gateway.ToString();
        metadata["readPricePerMib"] = Text(PricePerMib);
        metadata["leastExpiry"] = Text(LeastExpiry.Value);
        metadata["readBytes"] = Text(ReadBytes);
        if (Channel is not { } channel)
            return metadata.ToImmutable();
        metadata["channel"] = channel.Channel.ToString();
        metadata["balance"] = Text(channel.Balance);
        metadata["settledBytes"] = Text(channel.SettledBytes);
        metadata["coveredBytes"] = Text(channel.CoveredBytes);
        metadata["deliveredBytes"] = Text(channel.DeliveredBytes);
        metadata["requiredBytes"] = Text(channel.RequiredBytes);
        if (channel.WithdrawableFrom is { } from)
            metadata["withdrawableFrom"] = Text(from.Value);
        return metadata.ToImmutable();
    }

    /// <summary>Reads the terms from the metadata of a response.</summary>
    /// <exception cref="FormatException">The terms are missing or malformed.</exception>
    public static PaymentTerms Read(IReadOnlyDictionary<string, string> metadata)
    {
        ArgumentNullException.ThrowIfNull(metadata);
        string gateway = metadata.GetValueOrDefault("gateway", "");
        return new PaymentTerms(
            Address.TryParse(gateway, out Address address)
                ? address
                : throw new FormatException($"'{gateway}' is not the address of a gateway."),
            Number(metadata, "readPricePerMib"),
            EpochOf(metadata, "leastExpiry"),
            Number(metadata, "readBytes"),
            metadata.TryGetValue("channel", out string? channel) ? ReadChannel(channel, metadata) : null);
    }

    private static ChannelTerms ReadChannel(string channel, IReadOnlyDictionary<string, string> metadata) => new(
        ObjectId.TryParse(channel, out ObjectId id) ? id : throw new FormatException($"'{channel}' is not a channel."),
        Number(metadata, "balance"),
        Number(metadata, "settledBytes"),
        Number(metadata, "coveredBytes"),
        Number(metadata, "deliveredBytes"),
        Number(metadata, "requiredBytes"),
        metadata.ContainsKey("withdrawableFrom") ? EpochOf(metadata, "withdrawableFrom") : null);

    private static string Text(ulong value) => value.ToString(CultureInfo.InvariantCulture);

    private static ulong Number(IReadOnlyDictionary<string, string> metadata, string name) =>
        metadata.TryGetValue(name, out string? text)
        && ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong value)
            ? value
            : throw new FormatException($"'{name}' is not a whole number.");

    private static Epoch EpochOf(IReadOnlyDictionary<string, string> metadata, string name) =>
        Number(metadata, name) is var number and <= uint.MaxValue
            ? new Epoch((uint)number)
            : throw new FormatException($"'{name}' is not an epoch.");
}
