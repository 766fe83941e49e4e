namespace Walrus.Ledger.Transactions;

/// <summary>The limits that apply to transactions.</summary>
internal static class TransactionLimits
{
    /// <summary>The maximum size of a transaction in bytes, excluding its signature.</summary>
    public const int MaxBytes = 128 * 1024;

    /// <summary>The maximum number of commands in a transaction.</summary>
    public const int MaxCommands = 64;

    /// <summary>The maximum number of epochs after the current epoch for which a transaction may remain valid.</summary>
    public const uint MaxExpiryAhead = 1;
}
