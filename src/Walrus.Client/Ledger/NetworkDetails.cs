using System.Collections.Immutable;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Ledger;

/// <summary>The current state of a network, with its times, prices and stakes.</summary>
/// <param name="Info">The short form.</param>
/// <param name="Time">Time of the last block.</param>
/// <param name="EpochStart">When the epoch began; null while its nodes still take over their shards.</param>
/// <param name="EpochDuration">How long an epoch lasts.</param>
/// <param name="Members">The committee, in certificate order.</param>
/// <param name="NextMembers">The committee of the next epoch, once it is chosen.</param>
public sealed record NetworkDetails(
    LedgerInfo Info, DateTimeOffset Time, DateTimeOffset? EpochStart, TimeSpan EpochDuration,
    ImmutableArray<MemberDetails> Members, ImmutableArray<MemberDetails>? NextMembers)
{
    /// <summary>About when an epoch begins.</summary>
    public DateTimeOffset EstimateStart(Epoch epoch) => (EpochStart ?? Time) + (epoch.Value - (long)Info.Epoch.Value) * EpochDuration;
}

/// <summary>A member of a committee with its key and its stake.</summary>
/// <param name="Member">The short form.</param>
/// <param name="PublicKey">BLS public key.</param>
/// <param name="Stake">FROST staked with it.</param>
public sealed record MemberDetails(LedgerMember Member, ReadOnlyMemory<byte> PublicKey, ulong Stake);
