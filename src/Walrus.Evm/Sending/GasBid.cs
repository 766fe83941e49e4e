using System.Numerics;
using Walrus.Evm.Chains;

namespace Walrus.Evm.Sending;

/// <summary>The fees that a transaction offers for each unit of gas, in wei.</summary>
internal sealed record GasBid(BigInteger MaxFee, BigInteger Tip)
{
    // If a transaction is stuck at this multiple of the market price, a higher fee will not help.
    private const int MaxMarkup = 4;

    public static readonly BigInteger Gwei = 1_000_000_000;

    /// <summary>
    /// Creates a bid that stays valid if the base fee doubles. It exceeds a previous bid by 25%, because nodes require at least 10%.
    /// </summary>
    public static GasBid For(GasPrice price, GasBid? former, BigInteger cap)
    {
        cap = BigInteger.Min(cap, MaxMarkup * price.Total);
        BigInteger tip = BigInteger.Max(price.Tip, former is null ? 0 : Raise(former.Tip));
        BigInteger fee = BigInteger.Min(cap, BigInteger.Max(2 * price.BaseFee + tip, former is null ? 0 : Raise(former.MaxFee)));
        return new GasBid(fee, BigInteger.Min(tip, fee));

        static BigInteger Raise(BigInteger wei) => wei + wei / 4 + 1;
    }

    public static string InGwei(BigInteger wei) => FormattableString.Invariant($"{(double)wei / (double)Gwei:0.###} gwei");
}
