using System.Numerics;
using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;

namespace Walrus.Evm.Sending;

/// <summary>The right to send one transaction. With <c>Replaces</c>, an earlier one is stuck at this nonce.</summary>
internal sealed record Turn(ulong Nonce, bool Replaces);

/// <summary>The limits of a sender.</summary>
/// <param name="MaxFee">The most wei that it ever offers for a unit of gas.</param>
/// <param name="Patience">How long a transaction may wait before it is replaced.</param>
internal sealed record SenderOptions(BigInteger MaxFee, TimeSpan Patience)
{
    public const int DefaultMaxGwei = 500;

    public static SenderOptions Default { get; } = new(DefaultMaxGwei * GasBid.Gwei, TimeSpan.FromMinutes(1));
}

/// <summary>
/// Sends a key's transactions, one at a time. It keeps nothing on disk and still never does anything twice: the caller takes a
/// <see cref="Turn"/> before it reads what there is to do, and a turn has the chain's next nonce. So whatever an earlier process has
/// sent is either visible to the caller, or competes for the same nonce. Not thread-safe.
/// </summary>
internal sealed class TransactionSender(Chain chain, ulong chainId, EvmKey key, SenderOptions options, TimeProvider time)
{
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(20), LongestPause = TimeSpan.FromSeconds(2);

    private Waiting? _waiting;

    /// <summary>The attempts at one nonce. Those of an earlier process are unknown.</summary>
    private sealed record Waiting(ulong Nonce, long Since, long SentAt, GasBid? Bid, (Bytes32 Hash, string Name)[] Attempts);

    /// <summary>Hears of each transaction of this sender that has got into a block, with the name of its call.</summary>
    public Action<string, Receipt>? Mined { get; init; }

    /// <summary>How long the present nonce has waited for a block.</summary>
    public TimeSpan Delay => _waiting is { } waiting ? time.GetElapsedTime(waiting.Since) : TimeSpan.Zero;

    /// <summary>Null while a transaction waits for its block, and is not stuck yet.</summary>
    public async Task<Turn?> TakeTurnAsync(CancellationToken cancellationToken)
    {
        ulong nonce = await chain.GetNonceAsync(key.Address, Chain.Latest, cancellationToken);
        if (_waiting is not null && _waiting.Nonce != nonce)
        {
            await FindReceiptAsync(cancellationToken);
            _waiting = null;
        }

        if (_waiting is null && await chain.GetNonceAsync(key.Address, Chain.Pending, cancellationToken) > nonce)
            _waiting = new Waiting(nonce, time.GetTimestamp(), time.GetTimestamp(), Bid: null, Attempts: []);
        return _waiting is null || time.GetElapsedTime(_waiting.SentAt) >= options.Patience ? new Turn(nonce, _waiting is not null) : null;
    }

    /// <summary>Sends a call if it would succeed, and costs no more than its budget in wei.</summary>
    /// <exception cref="ChainException">It is not sent, or that is unknown.</exception>
    public async Task<Bytes32> SendAsync(Turn turn, ContractCall call, BigInteger? budget, CancellationToken cancellationToken)
    {
        ulong gas = await EstimateAsync(turn, call, cancellationToken);
        GasPrice price = await chain.GetGasPriceAsync(await chain.GetNextBlockAsync(cancellationToken), cancellationToken);
        BigInteger cap = BigInteger.Min(options.MaxFee, budget / gas ?? options.MaxFee);
        if (cap < price.Total)
            throw new ChainException($"Gas costs {GasBid.InGwei(price.Total)}, and {call.Name} may cost at most {GasBid.InGwei(cap)}.");

        Waiting? former = turn.Replaces ? _waiting : null;
        var bid = GasBid.For(price, former?.Bid, cap);
        byte[] signed = key.Sign(chainId, turn.Nonce, call, gas, bid);
        Bytes32 hash = Keccak256.Hash(signed);
        long now = time.GetTimestamp();
        // A replacement that is refused counts too, so that the next one bids more.
        _waiting = new Waiting(turn.Nonce, former?.Since ?? now, now, bid, [.. (former?.Attempts ?? []).Union([(hash, call.Name)])]);
        try
        {
            return await chain.SendAsync(signed, cancellationToken);
        }
        catch (ChainException) when (former is null)
        {
            // If it has arrived after all, the next turn finds it.
            _waiting = null;
            throw;
        }
    }

    /// <summary>Waits until the transaction that was sent is in a block. Null if that takes longer than the limit.</summary>
    public async Task<Receipt?> WaitAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        for (long started = time.GetTimestamp(); ;)
        {
            if (await FindReceiptAsync(cancellationToken) is { } receipt)
                return receipt;
            TimeSpan waited = time.GetElapsedTime(started);
            if (waited >= limit)
                return null;
            var pause = TimeSpan.FromTicks(Math.Clamp(waited.Ticks / 4, ShortestPause.Ticks, LongestPause.Ticks));
            await Task.Delay(pause, time, cancellationToken);
        }
    }

    /// <summary>
    /// Carries out one call for a user, whose wallet may have other transactions waiting. It goes behind them, and replaces only itself.
    /// </summary>
    /// <exception cref="ChainException">It has failed, or its outcome is unknown.</exception>
    public async Task<Receipt> TransactAsync(ContractCall call, Action<Bytes32> sent, CancellationToken cancellationToken)
    {
        Turn turn = new(await chain.GetNonceAsync(key.Address, Chain.Pending, cancellationToken), Replaces: false);
        try
        {
            return await TransactAsync(turn, call, sent, cancellationToken);
        }
        catch (ChainUnreachableException lost)
        {
            throw new ChainException($"The transaction may still be carried out, so check before you pay again. {lost.Message}", lost);
        }
    }

    private async Task<Receipt> TransactAsync(Turn turn, ContractCall call, Action<Bytes32> sent, CancellationToken cancellationToken)
    {
        sent(await SendAsync(turn, call, budget: null, cancellationToken));
        Receipt? receipt;
        while ((receipt = await WaitAsync(options.Patience, cancellationToken)) is null)
        {
            try
            {
                sent(await SendAsync(turn with { Replaces = true }, call, budget: null, cancellationToken));
            }
            catch (ChainException refused)
            {
                // It may have got into a block just now.
                receipt = await FindReceiptAsync(cancellationToken)
                    ?? throw new ChainException($"The transaction is stuck, and may still be carried out. {refused.Message}", refused);
                break;
            }
        }

        return receipt.Succeeded ? receipt : throw new ChainException($"The transaction {Abi.Hex.Of(receipt.Hash)} has reverted.");
    }

    private async Task<ulong> EstimateAsync(Turn turn, ContractCall call, CancellationToken cancellationToken)
    {
        try
        {
            // The pending block may hold the transaction that this one replaces.
            ulong gas = await chain.EstimateGasAsync(key.Address, call, turn.Replaces ? Chain.Latest : Chain.Pending, cancellationToken);
            return gas + gas / 10;
        }
        catch (RpcException refused) when (refused.Revert is { } data)
        {
            throw new ChainException($"The contract refuses {call.Name}: {CompiledContract.ExplainRevert(data)}.", refused);
        }
    }

    private async Task<Receipt?> FindReceiptAsync(CancellationToken cancellationToken)
    {
        foreach ((Bytes32 hash, string name) in _waiting?.Attempts ?? [])
        {
            if (await chain.FindReceiptAsync(hash, cancellationToken) is not { } receipt)
                continue;
            _waiting = null;
            Mined?.Invoke(name, receipt);
            return receipt;
        }

        return null;
    }
}
