using System.Numerics;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;

namespace Walrus.Evm.Sending;

/// <summary>Permission to send one transaction. If <c>Replaces</c> is true, an earlier transaction is stuck at this nonce.</summary>
internal sealed record Turn(ulong Nonce, bool Replaces);

/// <summary>The limits of a transaction sender.</summary>
/// <param name="MaxFee">The maximum fee for a unit of gas, in wei.</param>
/// <param name="Patience">How long a transaction may be pending before it is replaced.</param>
internal sealed record SenderOptions(BigInteger MaxFee, TimeSpan Patience)
{
    public const int DefaultMaxGwei = 500;

    public static SenderOptions Default { get; } = new(DefaultMaxGwei * GasBid.Gwei, TimeSpan.FromMinutes(1));
}

/// <summary>
/// Sends the transactions of one key, one at a time. It stores nothing on disk but never performs an action twice: the caller takes a
/// <see cref="Turn"/>, which holds the chain's next nonce, before it checks for work. Any transaction from an earlier process is therefore
/// either visible to the caller or competing for the same nonce. This class is not thread-safe.
/// </summary>
internal sealed class TransactionSender(Chain chain, ulong chainId, EvmKey key, SenderOptions options, TimeProvider time)
{
    private const int MaxAttempts = 10;

    // geth's size limit for a transaction, minus room for the other fields.
    private const int MaxDataBytes = (128 << 10) - 200;

    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(20), LongestPause = TimeSpan.FromSeconds(2);

    // How long the latest block may lag behind a receipt.
    private static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(10);

    // These errors mean that the transaction was rejected. After any other error, the provider may already have broadcast it.
    private static readonly string[] Refusals =
    [
        "insufficient funds", "enough funds", "underpriced", "intrinsic gas", "gas limit", "oversized", "invalid sender", "base fee",
        "configured cap", "method not found", "does not exist", "not supported",
    ];

    private Waiting? _waiting;
    private (ulong Nonce, long At)? _lastMined;

    /// <summary>The attempts to send a transaction with one nonce. Attempts by an earlier process are not included.</summary>
    private sealed record Waiting(ulong Nonce, long Since, long SentAt, GasBid? Bid, (Bytes32 Hash, string Name)[] Attempts);

    /// <summary>Called with the name of the call whenever one of this sender's transactions is mined.</summary>
    public Action<string, Receipt>? Mined { get; init; }

    /// <summary>Called with the name of the call whenever a gas limit is estimated, even if the call is too expensive to send.</summary>
    public Action<string, ulong>? Estimated { get; init; }

    /// <summary>A zero-value transfer to the sender's own account, which makes an idle chain produce a block.</summary>
    public ContractCall WakeUp => new("wakeUp", key.Address, []);

    /// <summary>How long the transaction with the current nonce has been pending.</summary>
    public TimeSpan Delay => _waiting is { } waiting ? time.GetElapsedTime(waiting.Since) : TimeSpan.Zero;

    /// <summary>
    /// Acquires permission to send the next transaction. Returns null while a transaction is pending and not yet considered stuck.
    /// </summary>
    public async Task<Turn?> TakeTurnAsync(CancellationToken cancellationToken)
    {
        ulong nonce = await chain.GetNonceAsync(key.Address, Chain.Latest, cancellationToken);
        if (_lastMined is { } mined && nonce <= mined.Nonce && time.GetElapsedTime(mined.At) < MaxLag)
            return null;
        if (_waiting is not null && _waiting.Nonce != nonce)
        {
            await FindReceiptAsync(cancellationToken);
            _waiting = null;
        }

        if (_waiting is null && await chain.GetNonceAsync(key.Address, Chain.Pending, cancellationToken) > nonce)
            _waiting = new Waiting(nonce, time.GetTimestamp(), time.GetTimestamp(), Bid: null, Attempts: []);
        return _waiting is null || time.GetElapsedTime(_waiting.SentAt) >= options.Patience ? new Turn(nonce, _waiting is not null) : null;
    }

    /// <summary>
    /// Stops waiting for a transaction that is no longer needed. If it is still pending on the server, that is detected before the next
    /// transaction is sent.
    /// </summary>
    public void Abandon() => _waiting = null;

    /// <summary>Sends a call if it would succeed and its gas cost is within the budget, which is in wei.</summary>
    /// <exception cref="ChainException">The call was not sent, or it is unknown whether it was sent.</exception>
    public async Task<Bytes32> SendAsync(Turn turn, ContractCall call, BigInteger? budget, CancellationToken cancellationToken)
    {
        byte[] signed = await SignAttemptAsync(turn, call, budget, cancellationToken);
        try
        {
            return await chain.SendAsync(signed, cancellationToken);
        }
        catch (ChainException) when (!turn.Replaces)
        {
            // If the transaction reached the server anyway, it is detected before the next transaction is sent.
            _waiting = null;
            throw;
        }
    }

    /// <summary>Waits for the pending transaction to be mined. Returns null if no receipt arrives within the time limit.</summary>
    public Task<Receipt?> WaitAsync(TimeSpan limit, CancellationToken cancellationToken) =>
        PollAsync(() => FindReceiptAsync(cancellationToken), limit, cancellationToken);

    /// <summary>
    /// Executes one call for a user whose wallet may have other pending transactions. The call is queued behind those transactions and
    /// never replaces them. The method then waits briefly until the latest block shows the result.
    /// </summary>
    /// <exception cref="ChainException">The transaction failed, or its outcome is unknown. The message says which.</exception>
    public async Task<Receipt> TransactAsync(ContractCall call, Action<Bytes32> sent, CancellationToken cancellationToken)
    {
        try
        {
            return await CarryOutAsync(call, sent, cancellationToken);
        }
        catch (IdleChainException)
        {
            await CarryOutAsync(WakeUp, static _ => { }, cancellationToken);
            return await CarryOutAsync(call, sent, cancellationToken);
        }
    }

    private async Task<Receipt> CarryOutAsync(ContractCall call, Action<Bytes32> sent, CancellationToken cancellationToken)
    {
        Turn turn = new(await chain.GetNonceAsync(key.Address, Chain.Pending, cancellationToken), Replaces: false);
        byte[] signed = await SignAttemptAsync(turn, call, budget: null, cancellationToken);
        sent(Keccak256.Hash(signed));
        string? error = await BroadcastAsync(turn, signed, cancellationToken);

        Receipt receipt = await WaitOrReplaceAsync(turn with { Replaces = true }, call, sent, error, cancellationToken);
        if (!receipt.Succeeded)
            throw new ChainException($"The transaction {Hex.Of(receipt.Hash)} has reverted.");
        await PollAsync(FindCaughtUpBlockAsync, MaxLag, cancellationToken);
        return receipt;

        async Task<ChainBlock?> FindCaughtUpBlockAsync()
        {
            ChainBlock? latest = await OrNullAsync(chain.FindBlockAsync(Chain.Latest, cancellationToken));
            return latest?.Number >= receipt.Block ? latest : null;
        }
    }

    /// <summary>
    /// Broadcasts a transaction. Throws only if it was definitely rejected, and otherwise returns the error message, if any.
    /// </summary>
    private async Task<string?> BroadcastAsync(Turn turn, byte[] signed, CancellationToken cancellationToken)
    {
        try
        {
            await chain.SendAsync(signed, cancellationToken);
            return null;
        }
        catch (ChainException exception)
        {
            bool isRefusal = exception is RpcException
                && Refusals.Any(words => exception.Message.Contains(words, StringComparison.OrdinalIgnoreCase));
            if (isRefusal && await OrNullAsync(ReadNonceAsync()) <= turn.Nonce)
                throw;
            return exception.Message;
        }

        async Task<ulong?> ReadNonceAsync() => await chain.GetNonceAsync(key.Address, Chain.Pending, cancellationToken);
    }

    /// <summary>
    /// Waits for a receipt and replaces the transaction when it is stuck. All attempts share one nonce, so at most one is executed.
    /// </summary>
    private async Task<Receipt> WaitOrReplaceAsync(
        Turn turn, ContractCall call, Action<Bytes32> sent, string? error, CancellationToken cancellationToken)
    {
        for (int attempts = 1; ; attempts++)
        {
            if (await WaitAsync(options.Patience, cancellationToken) is { } receipt)
                return receipt;
            if (attempts == MaxAttempts)
                throw new ChainException(
                    $"Transaction {turn.Nonce} of {key.Address} has no receipt yet, and may still be carried out. "
                    + $"Check before you pay again. {error}".TrimEnd());
            try
            {
                sent(await SendAsync(turn, call, budget: null, cancellationToken));
            }
            catch (ChainException exception)
            {
                error ??= exception.Message;
            }
        }
    }

    /// <summary>
    /// Signs and records an attempt. The attempt is recorded even if it is later rejected, so that the next attempt bids more.
    /// </summary>
    private async Task<byte[]> SignAttemptAsync(Turn turn, ContractCall call, BigInteger? budget, CancellationToken cancellationToken)
    {
        if (call.Data.Length > MaxDataBytes)
            throw new ChainException($"The call {call.Name} has {call.Data.Length} bytes, and nodes accept at most {MaxDataBytes}.");
        // The pending block may hold the transaction that this one replaces.
        ulong gas = await EstimateAsync(call, turn.Replaces ? Chain.Latest : Chain.Pending, cancellationToken);
        Estimated?.Invoke(call.Name, gas);
        GasPrice price = await chain.GetGasPriceAsync(await chain.GetNextBlockAsync(cancellationToken), cancellationToken);
        BigInteger cap = BigInteger.Min(options.MaxFee, budget / gas ?? options.MaxFee);
        if (cap < price.Total)
            throw new ChainException($"Gas costs {GasBid.InGwei(price.Total)}, and {call.Name} may cost at most {GasBid.InGwei(cap)}.");

        Waiting? former = turn.Replaces ? _waiting : null;
        var bid = GasBid.For(price, former?.Bid, cap);
        byte[] signed = key.Sign(chainId, turn.Nonce, call, gas, bid);
        Bytes32 hash = Keccak256.Hash(signed);
        (Bytes32, string)[] attempts = [.. (former?.Attempts ?? []).Union([(hash, call.Name)]).TakeLast(MaxAttempts)];
        long now = time.GetTimestamp();
        _waiting = new Waiting(turn.Nonce, former?.Since ?? now, now, bid, attempts);
        return signed;
    }

    private async Task<ulong> EstimateAsync(ContractCall call, string block, CancellationToken cancellationToken)
    {
        try
        {
            ulong gas = await chain.EstimateGasAsync(key.Address, call, block, cancellationToken);
            return gas + gas / 10;
        }
        catch (RpcException ex) when (ex.Revert is { } data)
        {
            string message = $"The contract refuses {call.Name}: {CompiledContract.ExplainRevert(data)}.";
            bool isAhead = data.AsSpan().StartsWith(AbiValue.Call("DatedAhead(uint64)"));
            throw isAhead ? new IdleChainException(message, ex) : new ChainException(message, ex);
        }
        catch (RpcException) when (block == Chain.Pending)
        {
            // Some servers have no state for the pending block.
            return await EstimateAsync(call, Chain.Latest, cancellationToken);
        }
    }

    private async Task<T?> PollAsync<T>(Func<Task<T?>> find, TimeSpan limit, CancellationToken cancellationToken) where T : class
    {
        for (long started = time.GetTimestamp(); ;)
        {
            T? found = await find();
            TimeSpan waited = time.GetElapsedTime(started);
            if (found is not null || waited >= limit)
                return found;
            var pause = TimeSpan.FromTicks(Math.Clamp(waited.Ticks, ShortestPause.Ticks, LongestPause.Ticks));
            await Task.Delay(pause, time, cancellationToken);
        }
    }

    private async Task<Receipt?> FindReceiptAsync(CancellationToken cancellationToken)
    {
        if (_waiting is not { } waiting)
            return null;
        foreach ((Bytes32 hash, string name) in waiting.Attempts)
        {
            if (await OrNullAsync(chain.FindReceiptAsync(hash, cancellationToken)) is not { } receipt)
                continue;
            _waiting = null;
            _lastMined = (waiting.Nonce, time.GetTimestamp());
            Mined?.Invoke(name, receipt);
            return receipt;
        }

        return null;
    }

    /// <summary>
    /// Returns null if a request fails. Once a transaction has been sent, a failed request means only that its outcome is not yet known.
    /// </summary>
    private static async Task<T?> OrNullAsync<T>(Task<T> request)
    {
        try
        {
            return await request;
        }
        catch (ChainException)
        {
            return default;
        }
    }
}
