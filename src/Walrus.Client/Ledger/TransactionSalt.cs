using System.Security.Cryptography;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;

namespace Walrus.Client.Ledger;

/// <summary>
/// Makes each transaction differ from that of another process with the same commands and nonce (ledger format 2). Equal bytes would be
/// applied once, and both senders would take that one outcome for their own.
/// </summary>
internal static class TransactionSalt
{
    /// <summary>The most commands that leave room for the salt.</summary>
    public const int MaxSaltedCommands = TransactionLimits.MaxCommands - 1;

    private const int RandomBytes = 16;
    private const ulong LeastVariedFee = 1_000_000;

    public static SignedTransaction SignWithSalt(
        this TransactionBuilder commands, NetworkId network, Ed25519Account account, ulong nonce, LedgerInfo info)
    {
        Transaction plain = commands.Build(network, account.Address, nonce, info.Epoch.Plus(1));
        // Varying the highest fee keeps a renewal in its lane, which one more command would not.
        if (info.Fees is { } fees && (plain.MaxFee ?? fees.DefaultMaxFee.Value) is >= LeastVariedFee and var limit)
            return Sign(plain.Commands, limit - BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))) % (limit / 100));
        // A lower limit may be exactly the fee, so it cannot be varied.
        bool mayBeRenewal = info.Fees is not null && plain.Commands.All(
            static command => command is ExtendBlob or ExtendPool or ExtendSharedBlob or RenewBlob or RenewSharedBlob);
        bool takesSalt = plain.Commands.Length <= MaxSaltedCommands && !mayBeRenewal && !Duties.MayBeOne(plain);
        return takesSalt ? Sign(plain.Commands.Add(CreateCommand()), plain.MaxFee) : account.Sign(plain);

        SignedTransaction Sign(IEnumerable<Command> all, ulong? maxFee) =>
            account.Sign(new Transaction(network, account.Address, nonce, plain.Expiry, all, maxFee));
    }

    public static bool IsSalt(this Command command) =>
        command is CleanUpUpgrade cleanUp && !cleanUp.Digest.ToArray().AsSpan(RandomBytes).ContainsAnyExcept((byte)0);

    /// <summary>Removing the votes for an upgrade that nobody has proposed does nothing, and any account may do it.</summary>
    private static CleanUpUpgrade CreateCommand()
    {
        Span<byte> digest = stackalloc byte[Bytes32.Length];
        digest.Clear();
        RandomNumberGenerator.Fill(digest[..RandomBytes]);
        return new CleanUpUpgrade(new Bytes32(digest));
    }
}
