using System.Collections.Concurrent;
using System.Security.Cryptography;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Accounts;

/// <summary>
/// Signs and submits the transactions of one account, with nonces from the account's grain. Several transactions can be in flight. If a
/// transaction's outcome is unknown, the same bytes are resent. If it is rejected because of its nonce, a lack of capacity or high fees, it
/// is signed again.
/// </summary>
internal sealed class AccountSubmitter
{
    private const ConfigureAwaitOptions Quietly = ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    // The longest normal wait for the orderer. An orderer whose process exits is replaced within this time, but a frozen orderer is not.
    private static readonly TimeSpan NormalPause = TimeSpan.FromSeconds(3);

    // A grain that takes longer than this to respond is assumed to be on a distant host.
    private static readonly TimeSpan NearbyAnswer = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PauseAfterWrongGuess = TimeSpan.FromSeconds(10);

    private readonly Ed25519Account _account;
    private readonly ILedgerOrderer _ledger;
    private readonly LedgerReplica _replica;
    private readonly UnknownSenders _unknownSenders;
    private readonly TimeProvider _time;
    private readonly Lock _lock = new();
    private readonly Dictionary<TransactionDigest, ulong> _inFlight = [];
    private readonly HashSet<ulong> _gapsBeingFilled = [];

    // Allocates nonces locally while the account's grain is unreachable.
    private readonly NonceLeases _localNonces;
    private int _submitting;
    private long? _guessedWrongAt;

    /// <summary>Creates a submitter for <paramref name="account"/>.</summary>
    public AccountSubmitter(Ed25519Account account, ILedgerOrderer ledger, LedgerReplica replica, NetworkClock clock)
    {
        _account = account;
        _ledger = ledger;
        _replica = replica;
        _unknownSenders = new UnknownSenders(replica, clock);
        _time = clock.Underlying;
        _localNonces = new NonceLeases(_time);
        Silent = SilentProcesses.None(clock);
    }

    /// <summary>The account's grain; null outside a cluster.</summary>
    internal IAccountGrain? Grain { get; init; }

    /// <summary>The limit on this process's fees; null to offer the network's default.</summary>
    internal FeeLimit? Fees { get; init; }

    /// <summary>Says when to stop waiting for the account's grain, and for the transactions of another process.</summary>
    internal SilentProcesses Silent { get; init; }

    private ulong LedgerNonce => _replica.Read(machine => machine.FindAccount(Address)?.Nonce ?? 0);

    private string Orderer => _ledger.Host is { } host ? $"its orderer, last seen on {host}," : "its orderer";

    /// <summary>The account's address.</summary>
    public Address Address => _account.Address;

    /// <summary>Submits these commands to the ledger as one transaction, and waits until the local replica has applied it.</summary>
    /// <exception cref="LedgerRefusedException">The transaction was rejected or aborted.</exception>
    /// <exception cref="LedgerSilentException">It is unknown whether the transaction was applied.</exception>
    public Task<TransactionEffects> SubmitAsync(TransactionBuilder commands, CancellationToken cancellation = default) =>
        SubmitAsync(commands, _ledger.SubmitAsync, cancellation);

    /// <summary>Submits these commands through a delegate, which must forward the submission to the ledger.</summary>
    /// <exception cref="LedgerRefusedException">The transaction was rejected or aborted.</exception>
    /// <exception cref="LedgerSilentException">It is unknown whether the transaction was applied.</exception>
    public Task<TransactionEffects> SubmitAsync(
        TransactionBuilder commands, Func<LedgerSubmission, Task<SubmissionReply>> by, CancellationToken cancellation = default) =>
        SubmitAsync(commands, by, isStore: false, cancellation);

    /// <summary>
    /// Submits commands that should be applied only once even if another process submits identical commands, such as those that store a
    /// blob. Such commands can safely use a guessed nonce, which saves the round trip to a remote grain.
    /// </summary>
    /// <remarks>A client is waiting for the result, so the call fails early if the ledger is known to have halted.</remarks>
    internal async Task<TransactionEffects> SubmitOnceAsync(TransactionBuilder commands, Func<LedgerSubmission, Task<SubmissionReply>> by)
    {
        // If the ledger is halted, wait briefly before failing, because the missing committee members may have just come back online.
        for (long started = _time.GetTimestamp(); _replica.Contact?.Halt is not null && _time.GetElapsedTime(started) < NormalPause;)
            await Task.Delay(RetryPause, _time);
        return await SubmitAsync(commands, SendUnlessHaltedAsync, isStore: true, CancellationToken.None);

        Task<SubmissionReply> SendUnlessHaltedAsync(LedgerSubmission submission) =>
            _replica.Contact?.Halt is { } cause ? throw new LedgerHaltedException(cause) : by(submission);
    }

    /// <summary>Submits commands that apply only if the account has sent nothing else since the caller read this nonce.</summary>
    internal async Task<TransactionEffects> SubmitWithNonceAsync(
        TransactionBuilder commands, ulong nonce, CancellationToken cancellationToken)
    {
        FeeOffer? offer = await OfferAsync(commands, isStore: false, cancellationToken);
        SignedTransaction? signed = null;
        SubmissionReply? reply = null;
        try
        {
            signed = Sign(commands, nonce, offer);
            reply = await SendAsync(new LedgerSubmission(signed.ToBytes()), _ledger.SubmitAsync, cancellationToken);
            await WaitForReplicaAsync(reply.Head, cancellationToken);
            if (reply.Refusal == Reason.EWrongNonce)
                await WaitForRivalAsync(nonce, cancellationToken);
            return reply.Refusal is { } refusal ? throw new LedgerRefusedException(refusal) : RequireSuccess(reply);
        }
        finally
        {
            Settle(offer, signed, reply);
        }
    }

    private static TransactionEffects RequireSuccess(SubmissionReply included)
    {
        TransactionEffects effects = BcsFormat.FromBytes<TransactionEffects>(included.Effects);
        return effects.Status.AbortReason is { } abort ? throw new LedgerRefusedException(abort) : effects;
    }

    private async Task<TransactionEffects> SubmitAsync(
        TransactionBuilder commands, Func<LedgerSubmission, Task<SubmissionReply>> by, bool isStore, CancellationToken cancellationToken)
    {
        await _replica.WaitForPositionAsync(1, cancellationToken);
        long started = _time.GetTimestamp();
        for (bool mayGuess = isStore; ; mayGuess = false)
        {
            // Wait for a lower fee before leasing a nonce, so that the wait does not block the account's other transactions.
            FeeOffer? offer = await OfferAsync(commands, isStore, cancellationToken);
            SubmissionReply reply = await SignAndSendAsync(commands, offer, by, isStore, mayGuess, cancellationToken);
            if (reply.Refusal is not { } refusal)
                return RequireSuccess(reply);

            // A rejected transaction never enters a block, so signing it again cannot apply it twice.
            bool mayPass = refusal is Reason.EWrongNonce or SubmissionRefusals.ResourceExhausted or Reason.EFeeTooLow or Reason.EBlockFull;
            if (!mayPass || _time.GetElapsedTime(started) > Limit)
                throw new LedgerRefusedException(refusal);
            await Task.Delay(RetryPause, _time, cancellationToken);
        }
    }

    private async Task<SubmissionReply> SignAndSendAsync(
        TransactionBuilder commands, FeeOffer? offer, Func<LedgerSubmission, Task<SubmissionReply>> by, bool isStore, bool mayGuess,
        CancellationToken cancellationToken)
    {
        bool isAlone = Interlocked.Increment(ref _submitting) == 1;
        SignedTransaction? signed = null;
        SubmissionReply? reply = null;
        try
        {
            signed = await SignAsync(commands, offer, isStore, mayGuess && isAlone);
            if (await _unknownSenders.RefuseAsync(signed, cancellationToken) is { } refusal)
                return reply = refusal;
            Task<SubmissionReply> sending = SendAsync(new LedgerSubmission(signed.ToBytes()), by, cancellationToken);
            while (signed.Transaction.Nonce > LedgerNonce && !await Silent.WaitBrieflyForAsync(sending))
                FillGapsBefore(signed.Transaction.Nonce);
            reply = await sending;
            // Release the nonce only after the replica knows whether it was used.
            await WaitForReplicaAsync(reply.Head, cancellationToken);
            return reply;
        }
        finally
        {
            Interlocked.Decrement(ref _submitting);
            Settle(offer, signed, reply);
            if (signed is not null)
                await ReleaseAsync(signed);
        }
    }

    /// <summary>
    /// Uses up the earlier nonces that a frozen process may have leased and not sent, because they block all later transactions of the
    /// account. Whoever loses a nonce in this way signs again.
    /// </summary>
    private void FillGapsBefore(ulong nonce)
    {
        for (ulong gap = LedgerNonce; gap < nonce; gap++)
        {
            lock (_lock)
            {
                if (_inFlight.ContainsValue(gap) || !_gapsBeingFilled.Add(gap))
                    continue;
            }

            // A refusal means that the nonce was in use after all. After any other failure, the waiting transaction tries again.
            FillAsync(gap).Ignore();
        }

        async Task FillAsync(ulong gap)
        {
            try
            {
                await SubmitWithNonceAsync(new TransactionBuilder().Add(new TransferWal(Address, 1)), gap, CancellationToken.None);
            }
            finally
            {
                lock (_lock)
                    _gapsBeingFilled.Remove(gap);
            }
        }
    }

    private ValueTask<FeeOffer?> OfferAsync(TransactionBuilder commands, bool isStore, CancellationToken cancellationToken) =>
        Fees is null ? default : Fees.OfferAsync(Address, commands, isStore, cancellationToken);

    private void Settle(FeeOffer? offer, SignedTransaction? signed, SubmissionReply? reply)
    {
        if (offer is null || Fees is null)
            return;
        if (signed is null || reply is { Refusal: not null })
            Fees.Budget.Settle(offer, fee: 0);
        else if (reply is null)
            Fees.SettleLater(offer, signed.Transaction);
        else
            Fees.Budget.Settle(offer, FeeQuotes.PaidBy(signed.Transaction, BcsFormat.FromBytes<TransactionEffects>(reply.Effects)));
    }

    /// <summary>
    /// Waits for the next block if a competing transaction with this nonce may still be in the pool. Retrying before that block would fail
    /// again.
    /// </summary>
    private async Task WaitForRivalAsync(ulong nonce, CancellationToken cancellationToken)
    {
        Task moved = _replica.NextMove();
        if (LedgerNonce <= nonce)
            await moved.WaitAsync(NormalPause, _time, cancellationToken).ConfigureAwait(Quietly);
    }

    /// <summary>Waits for the replica to reach this position. The wait times out only if the replica cannot read the journal.</summary>
    private async Task WaitForReplicaAsync(long position, CancellationToken cancellationToken)
    {
        Task applied = _replica.WaitForPositionAsync(position, cancellationToken);
        long started = _time.GetTimestamp();
        while (!applied.IsCompleted)
        {
            if (_replica.Following.Trouble is { } trouble && _time.GetElapsedTime(started) > Limit)
                throw new LedgerSilentException(new IOException(trouble));
            await applied.WaitAsync(NormalPause, _time, CancellationToken.None).ConfigureAwait(Quietly);
        }

        await applied;
    }

    private SignedTransaction Sign(TransactionBuilder commands, ulong nonce, FeeOffer? offer)
    {
        (NetworkId network, Epoch epoch) = _replica.Read(static machine => (machine.Network, machine.Epoch));
        Transaction draft = commands.Build(network, Address, nonce, epoch.Plus(1));
        return _account.Sign(offer is null ? draft : draft.WithMaxFee(offer.MaxFee));
    }

    private async Task<SignedTransaction> SignAsync(TransactionBuilder commands, FeeOffer? offer, bool isStore, bool mayGuess)
    {
        while (true)
        {
            ulong nonce = await LeaseNonceAsync(isStore, mayGuess && !HasGuessedWrong());
            SignedTransaction signed = Sign(commands, nonce, offer);
            lock (_lock)
            {
                // An expired lease can be reissued, and the ledger would treat identical commands with the same nonce as one transaction.
                if (nonce >= LedgerNonce && _inFlight.TryAdd(signed.Digest, nonce))
                    return signed;
            }
        }
    }

    private async Task<ulong> LeaseNonceAsync(bool isStore, bool mayGuess)
    {
        try
        {
            if (Grain is not null)
                return await (mayGuess ? LeaseOrGuessAsync(Grain) : LeaseUnlessSilentAsync(Grain, isStore));
        }
        catch (Exception ex) when (LostActor.IsLost(ex))
        {
            // Guessing is safe. If another process took the nonce, the ledger rejects the transaction and it is signed again.
        }

        return _localNonces.Lease(LedgerNonce);
    }

    /// <summary>Leases a nonce from the grain, or locally if a silent process may be blocking the call.</summary>
    private async Task<ulong> LeaseUnlessSilentAsync(IAccountGrain grain, bool isStore)
    {
        Task<ulong> leasing = grain.LeaseNonceAsync(LedgerNonce);
        if (await Silent.WaitForAsync(leasing, isPatient: !isStore))
            return await leasing;
        ulong local = _localNonces.Lease(LedgerNonce);
        // Ignore failures, because the lease expires anyway.
        ReleaseLateLeaseAsync().Ignore();
        return local;

        async Task ReleaseLateLeaseAsync()
        {
            if (await leasing is var leased && leased != local)
                await grain.ReleaseNonceAsync(leased);
        }
    }

    /// <summary>
    /// Leases a nonce, or guesses the ledger's next nonce if the grain is slow to respond. The guess is correct for an idle account. The
    /// grain still receives the request, so that other processes skip that nonce.
    /// </summary>
    private async Task<ulong> LeaseOrGuessAsync(IAccountGrain grain)
    {
        ulong guess = LedgerNonce;
        Task<ulong> leasing = grain.LeaseNonceAsync(guess);
        await ((Task)leasing).WaitAsync(NearbyAnswer, _time).ConfigureAwait(Quietly);
        if (leasing.IsCompleted)
            return await leasing;
        // Ignore failures, because a grain that has crashed has also forgotten its leases.
        CheckGuessAsync().Ignore();
        return guess;

        async Task CheckGuessAsync()
        {
            ulong leased = await leasing;
            if (leased == guess)
                return;
            lock (_lock)
                _guessedWrongAt = _time.GetTimestamp();
            await grain.ReleaseNonceAsync(leased);
        }
    }

    private bool HasGuessedWrong()
    {
        lock (_lock)
            return _guessedWrongAt is { } at && _time.GetElapsedTime(at) < PauseAfterWrongGuess;
    }

    private async Task ReleaseAsync(SignedTransaction signed)
    {
        lock (_lock)
            _inFlight.Remove(signed.Digest);
        ulong nonce = signed.Transaction.Nonce;
        if (nonce < LedgerNonce)
            return;
        _localNonces.Release(nonce);
        if (Grain is null)
            return;
        try
        {
            Task releasing = Grain.ReleaseNonceAsync(nonce);
            if (await Silent.WaitForAsync(releasing))
                await releasing;
            else
                releasing.Ignore();
        }
        catch (Exception ex) when (LostActor.IsLost(ex))
        {
            // Ignore the failure, because the lease expires anyway.
        }
    }

    private async Task<SubmissionReply> SendAsync(
        LedgerSubmission submission, Func<LedgerSubmission, Task<SubmissionReply>> by, CancellationToken cancellationToken)
    {
        long started = _time.GetTimestamp();
        (long Position, long Since) still = (_replica.Position, started);
        while (true)
        {
            try
            {
                SubmissionReply reply = await by(submission).WaitAsync(cancellationToken);
                _replica.Answering.Clear();
                return reply;
            }
            catch (Exception ex) when (ex is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
            {
                // Restart the outage timer if the ledger has advanced. A call to an old orderer can fail long after a new one starts.
                if (_replica.Position != still.Position)
                    still = (_replica.Position, _time.GetTimestamp());
                if (_time.GetElapsedTime(still.Since) > NormalPause)
                    RecordSilence(ex);
                if (ex is LedgerHaltedException || _time.GetElapsedTime(started) > Limit)
                    throw new LedgerSilentException(ex);
            }

            await Task.Delay(RetryPause, _time, cancellationToken);
        }
    }

    private void RecordSilence(Exception failure)
    {
        if (failure is JournalLockedException)
            _replica.RecordSilence(failure);
        else
            _replica.RecordSilence(new TimeoutException($"{Orderer} is unreachable."), lastCall: failure);
    }
}

/// <summary>Provides one submitter for each account that this process uses.</summary>
internal sealed class AccountSubmitters(ProcessAccount operatorAccount, ILedgerOrderer ledger, LedgerReplica replica, NetworkClock clock)
{
    private readonly ConcurrentDictionary<Address, AccountSubmitter> _submitters = new();
    private readonly IGrainFactory? _grains;

    /// <summary>
    /// Creates submitters that get their nonces from the accounts' grains, so that other processes in the cluster can use the same
    /// accounts.
    /// </summary>
    public AccountSubmitters(
        ProcessAccount operatorAccount, ILedgerOrderer ledger, LedgerReplica replica, NetworkClock clock, IGrainFactory grains)
        : this(operatorAccount, ledger, replica, clock) => _grains = grains;

    /// <summary>The submitter for this process's permissionless steps.</summary>
    public AccountSubmitter Operator => For(operatorAccount.Account);

    /// <summary>
    /// The submitter for epoch and challenge steps. If the network charges fees, these steps are free and use a separate account. With a
    /// shared account, a step could be stuck behind a store whose fee is too low, and a step that loses a race would leave a nonce gap that
    /// blocks stores.
    /// </summary>
    internal AccountSubmitter Steps => replica.Read(static machine => machine.Fees.IsCharged) ? For(StepAccount) : Operator;

    /// <inheritdoc cref="AccountSubmitter.Fees"/>
    internal FeeLimit? Fees { get; init; }

    /// <inheritdoc cref="AccountSubmitter.Silent"/>
    internal SilentProcesses Silent { get; init; } = SilentProcesses.None(clock);

    private Ed25519Account StepAccount =>
        field ??= Ed25519Account.FromSeed(SHA256.HashData(operatorAccount.Account.SignBytes("walrus-cloud/step-account/1"u8)));

    /// <summary>Returns the submitter for an account.</summary>
    public AccountSubmitter For(Ed25519Account account) =>
        _submitters.GetOrAdd(account.Address, address => new AccountSubmitter(account, ledger, replica, clock)
        {
            Grain = _grains?.GetGrain<IAccountGrain>(address.ToString()),
            Fees = Fees,
            Silent = Silent,
        });
}

/// <summary>The account that this process uses to submit permissionless steps.</summary>
internal sealed record ProcessAccount(Ed25519Account Account);

/// <summary>Thrown when the ledger rejects or aborts a transaction.</summary>
internal sealed class LedgerRefusedException(string reason) : Exception($"The ledger refused the transaction: {reason}.")
{
    /// <summary>The name of the reason, as defined in the specification.</summary>
    public string Reason { get; } = reason;
}

/// <summary>
/// Thrown when the ledger does not report a transaction's outcome in time. The transaction may still be applied until it expires.
/// </summary>
internal sealed class LedgerSilentException(Exception lastFailure)
    : Exception(lastFailure is LedgerHaltedException ? lastFailure.Message : "The ledger is unreachable.", lastFailure);

/// <summary>
/// Thrown when the committee has stopped deciding blocks. The message gives the cause, and is safe to show to any caller.
/// </summary>
internal sealed class LedgerHaltedException(string cause) : Exception(cause);
