using System.Net;
using Walrus.Client.Collections;
using Walrus.Client.Http;
using Walrus.Client.Ledger;
using Walrus.Client.Payments;
using Walrus.Client.Storing;
using Walrus.Client.Text;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Transactions;
using Walrus.Sdk;

namespace Walrus.Cli.Network;

/// <summary>Converts network errors to messages that tell the user what failed, whether WAL was spent, and what to run next.</summary>
internal static class NetworkFailure
{
    private const string NothingSpent = "Nothing was spent";

    private const string NotReached =
        "Is the network running? `walrus up` starts one on this machine. Choose another gateway with --url or WALRUS_URL.";

    /// <summary>
    /// Converts a network exception to an error for the user, or returns null if the exception is not related to the network.
    /// </summary>
    public static CommandFailedException? Explain(Exception exception) => exception switch
    {
        LedgerApiException { Reason: LedgerApiException.OutcomeUnknown } unknown =>
            new(unknown.Message, "`walrus balance` shows the nonce. If you run the command again before you know, you may pay twice."),
        OperationCanceledException { InnerException: LedgerApiException { Reason: LedgerApiException.OutcomeUnknown } unknown } =>
            Explain(unknown),
        WalrusException { MayHavePaid: true } paid when ExplainCause(paid) is { } explained =>
            new(explained.Message, explained.Next.Replace(NothingSpent, "WAL may have been spent", StringComparison.Ordinal)),
        _ => ExplainCause(exception),
    };

    /// <summary>Explains a failure that followed a successful transaction. Returns null to keep a command's own account of it.</summary>
    public static CommandFailedException? ExplainAfter(TransactionDigest applied, Exception exception)
    {
        if (exception is CommandFailedException own && !own.Next.Contains(NothingSpent, StringComparison.Ordinal))
            return null;
        return ExplainAny(exception) is not { } explained ? null : new CommandFailedException(
            explained.Message,
            $"Before this failure, transaction {applied} took effect, so check its result before you run the command again. "
            + explained.Next.Replace(NothingSpent, "Nothing more was spent", StringComparison.Ordinal));
    }

    /// <summary>
    /// Converts a network or local exception to an error for the user, or returns null if it indicates a bug in this program.
    /// </summary>
    public static CommandFailedException? ExplainAny(Exception exception) =>
        Explain(exception) ?? (Failure.Explain(exception) is { } known ? new CommandFailedException(known.Message, known.Next) : null);

    private static CommandFailedException? ExplainCause(Exception exception) => exception switch
    {
        WalrusException { InnerException: InvalidManifestException } invalid =>
            new(invalid.Message, "Check the id, or choose another gateway with --url."),
        WalrusException { InnerException: PrivateCollectionException, Error: WalrusError.DecryptionFailed } locked =>
            new(locked.Message, "Name the key that it was published with in --encryption-key-file."),
        WalrusException { InnerException: PrivateCollectionException } forgotten =>
            new(forgotten.Message, "Pass --encryption-key-file to keep it private, or --public to let anyone read this version."),
        WalrusException { InnerException: InsufficientFundsException } poor =>
            new(poor.Message, "Nothing was spent. Add WAL to the account; on a development network, `walrus get-wal` does that."),
        WalrusException { Error: WalrusError.VerificationFailed or WalrusError.StaleState } untrusted =>
            new(untrusted.Message, "Check that --genesis is the genesis of this network, or choose another gateway with --url."),
        WalrusException { Error: WalrusError.DecryptionFailed } undecryptable =>
            new(undecryptable.Message, "Check the blob id, and that --encryption-key-file names the key that the blob was stored with."),
        WalrusException { InnerException: WalrusException cause } => new(exception.Message, Explain(cause)!.Next),
        WalrusException { InnerException: { } cause } when Explain(cause) is { } explained => explained,
        WalrusException failed => new(
            failed.Message,
            failed.IsTransient ? "`walrus health` shows which storage nodes are down." : "Check the arguments of the command."),
        LedgerApiException { Reason: LedgerApiException.NotAGateway } other =>
            new(other.Message, "Name the gateway with --url or WALRUS_URL."),
        LedgerApiException or GatewayUnreachableException when ConnectionFailure.AdviseOnTls(exception) is not null =>
            new(exception.Message, "Or choose another gateway with --url or WALRUS_URL."),
        LedgerApiException { Code: null } silent => new(silent.Message, NotReached),
        LedgerApiException { Reason: { } reason } refused => LedgerFailure.Find(reason)
            ?? new($"{refused.Message} ({reason})", "Check the options of the command, or try again later."),
        LedgerApiException refused => new(refused.Message, "Check the options of the command, or try again later."),
        LockOutException lockOut => new(lockOut.Message, "Nothing was spent. Choose a smaller amount, or add WAL to the account."),
        TransactionAbortedException refused => LedgerFailure.Explain(refused),
        StoreRefusedException refused => StoreRefusal.Explain(refused),
        StoreInterruptedException broken =>
            new(broken.Message, "It may have been stored anyway: if `walrus list-blobs` does not show it, run the command again."),
        ReadTooDearException dear => new(
            $"Reading the blob costs up to {HumanText.WalNumber(dear.Needed)} WAL; the limit is {HumanText.WalNumber(dear.Limit)} WAL.",
            $"Nothing was paid beyond the limit. To read the blob, use --pay-up-to {HumanText.WalArgument(dear.Needed)}."),
        GatewayUnreachableException silent => new(silent.Message, NotReached),
        BlobRefusedException refused => new(refused.Message, "Check the blob id, and that --url names a gateway of the blob's network."),
        ReadPaymentException failed =>
            new(failed.Message, "Deposits that were not spent stay in the read balance: `walrus read-balance show`."),
        _ => null,
    };
}

/// <summary>Explains why a gateway did not store a blob, what has already been paid, and what the user can do.</summary>
internal static class StoreRefusal
{
    private const string PaidForSpace = "The gateway may have paid for space already. "
        + "Run the same command again within this epoch: it uses that space and does not pay twice.";

    /// <summary>
    /// Creates the error for a rejected blob. The message includes the gateway's reason code in parentheses, for use by scripts.
    /// </summary>
    public static CommandFailedException Explain(StoreRefusedException refused)
    {
        string reason = refused.Reason is { } name ? $" ({name})" : "";
        return new CommandFailedException($"The blob was not stored: {refused.Message.TrimEnd('.')}{reason}.", NextAfter(refused));
    }

    private static string NextAfter(StoreRefusedException refused) => refused.Reason switch
    {
        "INSUFFICIENT_CONFIRMATIONS" => $"`walrus health` shows which storage nodes are down. {PaidForSpace}",
        "NODES_ABSENT" => "Nothing was spent on this blob. Try again when the nodes are back, or use --encoding full.",
        Reason.EInsufficientBalance =>
            "Nothing was spent. The gateway pays for what it stores: its operator has to add WAL to its account. "
            + "Or choose another gateway with --url.",
        Reason.EFeeTooLow or Reason.EBlockFull => $"Try again later. {PaidForSpace}",
        Reason.EStorageExceeded => "Nothing was spent. Try fewer epochs, or try again later.",
        _ when refused.Message.Contains("token", StringComparison.OrdinalIgnoreCase) =>
            "Nothing was spent. Each file needs a token of its own that allows this store: "
            + "`walrus token` creates them from the gateway's secret; pass them with --token.",
        _ => NextAfter(refused.Code, refused.Status),
    };

    private static string NextAfter(HttpStatusCode code, ErrorStatus? status) => code switch
    {
        HttpStatusCode.RequestEntityTooLarge => "Nothing was spent. Split the file, or choose a gateway that takes larger ones with --url.",
        HttpStatusCode.TooManyRequests => "Nothing was spent. Try again in a few seconds.",
        HttpStatusCode.UnavailableForLegalReasons => "Nothing was spent. The network does not accept this blob.",
        HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden => "Nothing was spent. Choose a gateway that you may use with --url.",
        >= HttpStatusCode.InternalServerError when status != ErrorStatus.Unavailable => PaidForSpace,
        >= HttpStatusCode.InternalServerError => $"Try again in a few seconds. {PaidForSpace}",
        _ => "Nothing was spent. Check the options of the command.",
    };
}
