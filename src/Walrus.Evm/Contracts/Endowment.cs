using System.Numerics;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;

namespace Walrus.Evm.Contracts;

/// <summary>Money that pays a keeper for each newly proven stretch of time (contracts 5). Times are Unix seconds.</summary>
internal sealed record Endowment(
    EvmAddress Owner, EvmAddress Keeper, EvmAddress Token, Bytes32 Root, ulong Size, BigInteger RatePerDay, ulong Notice,
    ulong PaidUntil, BigInteger Balance, EvmAddress NextKeeper = default, ulong NextKeeperFrom = 0)
{
    public const string Tuple = "(address,address,address,bytes32,uint64,uint128,uint64,uint64,uint256,address,uint64)";
    public const ulong Day = 24 * 60 * 60;

    public static Endowment Read(AbiReader words) => new(
        words.Address(), words.Address(), words.Address(), words.Word(), words.U64(), words.Number(), words.U64(),
        words.U64(), words.Number(), words.Address(), words.U64());

    public AbiValue[] ToWords() => [Owner, Keeper, Token, Root, Size, RatePerDay, Notice, PaidUntil, Balance, NextKeeper, NextKeeperFrom];

    public EvmAddress KeeperAt(ulong time) => NextKeeperFrom > 0 && time >= NextKeeperFrom ? NextKeeper : Keeper;

    /// <summary>The date up to which the balance pays.</summary>
    public ulong FundedUntil(ulong now) =>
        ulong.CreateSaturating(Math.Max(PaidUntil, now) + (RatePerDay.IsZero ? 0 : Balance * Day / RatePerDay));

    /// <summary>The same if no claim is made: the keeper counts the days since the paid date against the balance.</summary>
    public ulong FundedUntilIfUnclaimed => FundedUntil(PaidUntil);

    /// <summary>What a claim with this safe date pays now.</summary>
    public BigInteger PayFor(ulong safeDate, ulong now) =>
        BigInteger.Clamp(RatePerDay * ((BigInteger)safeDate - Math.Max(PaidUntil, now)) / Day, 0, Balance);
}
