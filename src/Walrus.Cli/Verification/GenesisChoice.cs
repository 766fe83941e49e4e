using Walrus.Ledger.Networks;

namespace Walrus.Cli.Verification;

/// <summary>Compares the genesis that the user trusts with the ledger's actual genesis.</summary>
internal static class GenesisChoice
{
    /// <summary>Checks that the ledger's genesis matches the expected genesis, if one was specified.</summary>
    /// <exception cref="CommandFailedException">The two belong to different networks.</exception>
    public static void Require(Genesis found, Genesis? expected)
    {
        if (expected is not null && NetworkId.Of(expected) != NetworkId.Of(found))
        {
            throw new CommandFailedException(
                $"The ledger belongs to network {NetworkId.Of(found)}, not to {NetworkId.Of(expected)}.",
                "Choose the genesis of this network with --genesis, or another ledger.");
        }
    }
}
