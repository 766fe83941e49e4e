using Walrus.Hosting.Options;
using Walrus.Hosting.Stores;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Accounts;

namespace Walrus.Hosting.Process;

/// <summary>Opens the resources that a server needs to limit its fees and to refill S3's account.</summary>
internal static class ProcessSpending
{
    /// <exception cref="OptionException">Refills are configured, but the treasury's key is missing or unusable.</exception>
    public static SpendingDependencies Open(ServerOptions options, KeyRing keys, Genesis genesis)
    {
        SpendingDependencies parts = new()
        {
            FeeWalPerDay = (ulong)options.FeeBudget,
            FeeBookmark = new StorageFactory(options).CreateFeeBookmark(),
            RefillWalPerYear = options.S3Refill,
        };
        if (!options.Roles.HasFlag(ServerRoles.S3) || options.S3Refill == 0)
            return parts;

        try
        {
            Ed25519Account treasury = keys.ExistingAccount(NetworkFounder.TreasuryAccount, address => address == genesis.Foundation);
            return parts with { Treasury = treasury };
        }
        catch (Exception ex) when (ex is KeyMissingException or InvalidDataException or IOException or UnauthorizedAccessException)
        {
            if (options.S3Refill is not null)
                throw new OptionException($"--s3-refill needs the treasury's key: {ex.Message}");
            // Only the network's founder has this key, and may keep it offline.
            bool hasFile = File.Exists(keys.AccountFile(NetworkFounder.TreasuryAccount));
            return parts with { TreasuryFault = hasFile ? $"The S3 account cannot be refilled: {ex.Message}" : null };
        }
    }
}
