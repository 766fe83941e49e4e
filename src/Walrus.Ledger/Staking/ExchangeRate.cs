using Walrus.Core.Bcs;
using Walrus.Ledger.Errors;

namespace Walrus.Ledger.Staking;

/// <summary>The value of a pool's shares, as the ratio of <c>Wal</c> FROST to <c>Shares</c>. A flat rate is one to one.</summary>
public readonly record struct ExchangeRate
{
    /// <summary>The rate at which one share is worth one FROST.</summary>
    public static readonly ExchangeRate Flat;

    private ExchangeRate(ulong wal, ulong shares) => (Wal, Shares) = (wal, shares);

    /// <summary>The pool's balance in FROST, or 0 for a flat rate.</summary>
    public ulong Wal { get; }

    /// <summary>The pool's shares, or 0 for a flat rate. The value never exceeds <see cref="Wal"/>.</summary>
    public ulong Shares { get; }

    /// <summary>Whether the rate is one to one.</summary>
    public bool IsFlat => Shares == 0;

    /// <summary>Returns the rate of a pool with this balance and these shares. The rate is flat if there are no shares.</summary>
    /// <exception cref="LedgerException"><c>EInvalidRate</c>: a share would be worth less than a FROST.</exception>
    public static ExchangeRate Of(ulong wal, ulong shares)
    {
        LedgerException.Require(shares <= wal, Reason.EInvalidRate);
        return shares == 0 ? Flat : new ExchangeRate(wal, shares);
    }

    /// <summary>Converts <paramref name="wal"/> FROST to shares, rounding down.</summary>
    public ulong ToShares(ulong wal) => IsFlat ? wal : (ulong)((UInt128)wal * Shares / Wal);

    /// <summary>Converts <paramref name="shares"/> to FROST, rounding down.</summary>
    public ulong ToWal(ulong shares) => IsFlat ? shares : (ulong)((UInt128)shares * Wal / Shares);

    /// <summary>
    /// Returns the FROST that <paramref name="principal"/> earned between the two rates, or 0 if rounding would make it negative.
    /// </summary>
    public static ulong Rewards(ulong principal, ExchangeRate atActivation, ExchangeRate atWithdrawal)
    {
        ulong value = atWithdrawal.ToWal(atActivation.ToShares(principal));
        return value > principal ? value - principal : 0;
    }

    internal void Write(BcsWriter writer)
    {
        writer.U64(Wal);
        writer.U64(Shares);
    }

    internal static ExchangeRate Read(ref BcsReader reader) => Of(reader.U64(), reader.U64());
}
