using System.Numerics;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;

namespace Walrus.Evm.Contracts;

/// <summary>A deposit that pays a keeper for each new period of storage that it proves (contracts 5). Times are Unix seconds.</summary>
internal sealed record Endowment(
    EvmAddress Owner, EvmAddress Keeper, EvmAddress Token, Bytes32 Root, ulong Size, BigInteger RatePerDay, ulong Notice,
    ulong PaidUntil, BigInteger Balance, EvmAddress NextKeeper = default, ulong NextKeeperFrom = 0)
{
    public const string Tuple = "(address,address,address,bytes32,uint64,uint128,uint64,uint64,uint256,address,uint64)";
    public const ulong Day = 24 * 60 * 60;
    public const ulong MinLapse = 90 * Day;

    /// <summary>The rate that the endowment was created with. No claim has paid a lower daily rate.</summary>
    public BigInteger FirstRatePerDay { get => field.IsZero ? RatePerDay : field; init; }

    /// <summary>How long the endowment must go unclaimed before the owner may request a withdrawal, or 0 if it never lapses.</summary>
    public ulong Lapse { get; init; }

    /// <summary>The earliest time from which the period without claims is measured for <see cref="Lapse"/>.</summary>
    public ulong LapseFrom { get; init; }

    /// <summary>
    /// The time at which claims end and the owner can withdraw, unless a claim is made first. It is 0 if no withdrawal was requested.
    /// </summary>
    public ulong ClosesAt { get; init; }

    /// <summary>The time from which the owner may request a withdrawal if no further claim is made, or null if it never lapses.</summary>
    public ulong? LapsesAt => Lapse == 0 ? null : ulong.CreateSaturating((UInt128)Math.Max(PaidUntil, LapseFrom) + Lapse);

    public static Endowment Read(AbiReader words) => new(
        words.Address(), words.Address(), words.Address(), words.Word(), words.U64(), words.Number(), words.U64(),
        words.U64(), words.Number(), words.Address(), words.U64());

    public AbiValue[] ToWords() => [Owner, Keeper, Token, Root, Size, RatePerDay, Notice, PaidUntil, Balance, NextKeeper, NextKeeperFrom];

    public bool IsClosedAt(ulong time) => ClosesAt > 0 && time >= ClosesAt;

    /// <summary>Returns the keeper that a claim at the given time pays, or the zero address if claims have ended.</summary>
    public EvmAddress KeeperAt(ulong time) =>
        IsClosedAt(time) ? default : NextKeeperFrom > 0 && time >= NextKeeperFrom ? NextKeeper : Keeper;

    public BigInteger PriceOf(ulong seconds) => (RatePerDay * seconds + Day - 1) / Day;

    /// <summary>Returns the additional deposit that keeps the endowment funded for the same period at a higher rate.</summary>
    public BigInteger DepositFor(BigInteger rate) => (Balance * rate + RatePerDay - 1) / RatePerDay - Balance;

    /// <summary>Returns the date until which the balance pays for storage.</summary>
    public ulong FundedUntil(ulong now) =>
        ulong.CreateSaturating(Math.Max(PaidUntil, now) + (RatePerDay.IsZero ? 0 : Balance * Day / RatePerDay));

    /// <summary>
    /// The date until which the endowment is funded if no claim is made. The keeper deducts the days since the paid-until date from the
    /// balance.
    /// </summary>
    public ulong FundedUntilIfUnclaimed => FundedUntil(PaidUntil);

    /// <summary>Returns the amount that a claim with the given safe date would pay now.</summary>
    public BigInteger PayFor(ulong safeDate, ulong now) =>
        BigInteger.Clamp(RatePerDay * ((BigInteger)safeDate - Math.Max(PaidUntil, now)) / Day, 0, Balance);
}
