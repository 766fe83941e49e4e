using System.CommandLine;
using Walrus.Cli.Output;

namespace Walrus.Cli.Verification;

/// <summary><c>walrus verify</c>: the verification commands, which trust only a genesis.</summary>
internal static class VerifyCommand
{
    public static Command Create(CommandConsole console) => new(
        "verify", "Checks a proof, a receipt, a storage challenge or a whole ledger, trusting nothing but the genesis.")
    {
        VerifyProofCommand.Create(console),
        VerifyReceiptCommand.Create(console),
        VerifyChallengeCommand.Create(console),
        VerifyLedgerCommand.Create(console),
    };
}
