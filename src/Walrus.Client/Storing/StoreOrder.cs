using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Storing;

/// <summary>Options for storing a blob through a gateway.</summary>
/// <param name="Epochs">The lifetime in epochs, including the current epoch.</param>
internal sealed record StoreOrder(uint Epochs)
{
    /// <summary>The minimum lifetime of a blob when the caller specifies none.</summary>
    public static readonly TimeSpan UsualLifetime = TimeSpan.FromDays(7);

    /// <summary>Creates options that store a blob for at least <see cref="UsualLifetime"/>, or as long as the network allows.</summary>
    public static StoreOrder Usual(NetworkDetails network)
    {
        ArgumentNullException.ThrowIfNull(network);
        return new StoreOrder(UsualEpochs(network.EpochDuration, network.Info.MaxEpochsAhead));
    }

    /// <summary>Returns the default lifetime in epochs. The current epoch may be about to end, so it does not count.</summary>
    internal static uint UsualEpochs(TimeSpan epochDuration, uint maxEpochs) =>
        (uint)Math.Min(1 + Math.Ceiling(UsualLifetime / epochDuration), maxEpochs);

    /// <summary>Whether the blob cannot be deleted before it expires.</summary>
    public bool Permanent { get; init; }

    /// <summary>Whether to store the blob even if an existing permanent copy covers the requested lifetime.</summary>
    public bool Force { get; init; }

    /// <summary>Whether to share the blob object, so that any account can extend it. A shared object has no owner.</summary>
    public bool Share { get; init; }

    /// <summary>The account that receives the blob object; null for the gateway.</summary>
    public Address? Owner { get; init; }

    internal EncodingType Encoding { get; init; } = EncodingType.RS2;

    /// <summary>The file name and content type to set on the blob object.</summary>
    internal FileHeaders File { get; init; } = FileHeaders.None;
}
