using System.Collections.Immutable;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Ledger;

/// <summary>The current state of a network, with its times, prices and stakes.</summary>
/// <param name="Info">The basic network information.</param>
/// <param name="Time">The time of the last block.</param>
/// <param name="EpochStart">The start of the epoch, or null while its nodes are still taking over their shards.</param>
/// <param name="EpochDuration">How long an epoch lasts.</param>
/// <param name="Members">The committee, in certificate order.</param>
/// <param name="NextMembers">The committee of the next epoch, once it is chosen.</param>
internal sealed record NetworkDetails(
    LedgerInfo Info, DateTimeOffset Time, DateTimeOffset? EpochStart, TimeSpan EpochDuration,
    ImmutableArray<MemberDetails> Members, ImmutableArray<MemberDetails>? NextMembers)
{
    /// <summary>Estimates when an epoch begins.</summary>
    public DateTimeOffset EstimateStart(Epoch epoch) => (EpochStart ?? Time) + (epoch.Value - (long)Info.Epoch.Value) * EpochDuration;
}

/// <summary>A member of a committee with its key and its stake.</summary>
/// <param name="Member">The basic member information.</param>
/// <param name="PublicKey">The BLS public key.</param>
/// <param name="Stake">The node's stake, in FROST.</param>
internal sealed record MemberDetails(LedgerMember Member, ReadOnlyMemory<byte> PublicKey, ulong Stake);
