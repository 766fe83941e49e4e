using System.Numerics;
using Microsoft.Extensions.Hosting;
using Orleans.Placement;
using Walrus.Client.Text;
using Walrus.Evm;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Evm.Sending;
using Walrus.Gateway.Keeper.Indexing;
using Walrus.Gateway.Keeper.Watching;
using Walrus.Ledger.Evm;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Keeper.Work;

/// <summary>Sends the transactions of one key on one chain. The grain's key is <c>CHAIN ID/ADDRESS</c>.</summary>
[Alias("walrus.keeper"), GrainInterfaceType("walrus.keeper")]
internal interface IKeeperGrain : IGrainWithStringKey
{
    /// <summary>Sends the transactions that are due, and stops when one remains pending. Returns the last failure, or null.</summary>
    [Alias("act"), ResponseTimeout("00:10:00")]
    Task<string?> ActAsync();
}

/// <summary>
/// Owns the key's nonce, and extends blobs before it requests payment. The grain has no persistent state, so a round can be interrupted at
/// any point.
/// </summary>
/// <remarks>The grain is activated on the caller's silo, because only processes that run a keeper have the key.</remarks>
[PreferLocalPlacement]
[WalrusGrain("keeper")]
internal sealed class KeeperGrain(
    Chain chain, KeeperSettings settings, ChainMonitor monitor, EscrowIndex index, Planner planner, KeeperBlobs blobs,
    LightClientMaintenance maintenance,
    StorageProver prover, KeeperMetrics metrics, FailureLog failures, LedgerReplica replica, NetworkClock clock,
    EscrowMonitor events, PaymentCosts costs, IHostApplicationLifetime lifetime) : Grain, IKeeperGrain
{
    private const int TransactionsPerRound = 32;

    // This gives a development chain time to produce its block before its clock is advanced.
    private static readonly TimeSpan BriefWait = TimeSpan.FromSeconds(3);

    // If a new block did not help, the chain's clock is behind, and producing more blocks would only waste gas.
    private static readonly TimeSpan WakeUpPause = TimeSpan.FromMinutes(5);

    private TransactionSender? _sender;
    private ulong _chainId;
    private DateTimeOffset _nextWakeUp;
    private string? _failure;

    /// <summary>A call and its maximum cost in wei.</summary>
    private sealed record PreparedCall(ContractCall Call, BigInteger? Budget);

    /// <summary>Work that results in a transaction. Preparing the work returns null if no transaction is needed after all.</summary>
    private sealed record WorkItem(string Name, Func<CancellationToken, Task<PreparedCall?>> PrepareAsync);

    private CancellationToken Stopping => lifetime.ApplicationStopping;

    public async Task<string?> ActAsync()
    {
        this.MoveIfCutOff(replica);
        _failure = null;
        try
        {
            await replica.RequireCaughtUpAsync(Stopping);
            for (int sent = 0; sent < TransactionsPerRound && await SendNextAsync();)
                sent++;
            return _failure;
        }
        catch (Exception ex) when (!Stopping.IsCancellationRequested)
        {
            return failures.Record("Sending transactions", ex);
        }
    }

    /// <summary>Sends the next transaction, and returns whether it was mined successfully.</summary>
    private async Task<bool> SendNextAsync()
    {
        ChainView view = monitor.IsDue ? await monitor.ReadAsync(Stopping) : monitor.View!;
        TransactionSender sender = SenderOn(view.Deployment.ChainId);
        if (sender.Delay > settings.Sending.Patience)
            _failure = $"A transaction has waited for {sender.Delay.TotalSeconds:0} s. Compare --evm-max-fee with the price of gas.";
        bool isIdle = !await HasWorkAsync(view) && sender.Delay == TimeSpan.Zero;
        if (isIdle || await sender.TakeTurnAsync(Stopping) is not { } turn)
            return false;

        // Read the chain after getting the next nonce, so that the view includes the effects of all earlier transactions.
        view = await monitor.ReadAsync(Stopping);
        WorkItem refresh = new("The light client", stop => MaintainLightClientAsync(view, stop));
        // Limit the duration of the other work, so that the light client is always maintained in time.
        var limit = TimeSpan.FromSeconds(Math.Clamp(view.Deployment.Terms.TrustingPeriod / 12.0, 30, 300));
        using CancellationTokenSource timeout = new(limit, clock.Underlying);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, Stopping);
        foreach (WorkItem work in ListPayments(view).Prepend(refresh).TakeWhile(_ => !timeout.IsCancellationRequested))
        {
            if (await TrySendAsync(sender, turn, work, either.Token))
                return await ConfirmAsync(sender, work.Name);
        }

        if (!await HasWorkAsync(view))
            sender.Abandon();
        return false;
    }

    private TransactionSender SenderOn(ulong chainId)
    {
        if (_sender is not null && _chainId == chainId)
            return _sender;
        _chainId = chainId;
        return _sender = new TransactionSender(chain, chainId, settings.Key, settings.Sending, clock.Underlying)
        {
            Estimated = (call, gas) =>
            {
                costs.RecordEstimate(call, gas);
                _nextWakeUp = default;
            },
            Mined = (call, receipt) =>
            {
                costs.RecordReceipt(call, receipt);
                metrics.Count(call, receipt);
            },
        };
    }

    private async Task<bool> HasWorkAsync(ChainView view)
    {
        try
        {
            if (await maintenance.FindCallAsync(view, Stopping) is not null)
                return true;
        }
        catch (ChainException exception)
        {
            _failure = failures.Record("The light client", exception);
        }

        return ListPayments(view).Any();
    }

    /// <summary>
    /// Lists the payments that are due. The index may be stale, so each payment is checked against the latest block when it is prepared.
    /// </summary>
    private IEnumerable<WorkItem> ListPayments(ChainView view)
    {
        Market market = planner.ReadMarket(view);
        if (market.Obstacle is not null || !costs.IsMeasured)
            yield break;
        foreach (OrderEntry order in index.Orders)
        {
            if (planner.Plan(order, market).Job is { Unstored: [] } job)
                yield return new WorkItem($"Order {Hex.Of(order.Id)}", stop => SettleAsync(order, job, market, stop));
        }

        foreach (EndowmentEntry entry in index.Endowments)
        {
            if (entry.NextClaimCheck <= clock.GetUtcNow() && planner.Plan(entry, entry.Terms!, market).Job is not null)
                yield return new WorkItem($"Endowment {entry.Id}", stop => ClaimAsync(entry, market, stop));
        }
    }

    private async Task<PreparedCall?> MaintainLightClientAsync(ChainView view, CancellationToken cancellationToken) =>
        await maintenance.FindCallAsync(view, cancellationToken) is { } call ? new PreparedCall(call, Budget: null) : null;

    private async Task<PreparedCall?> SettleAsync(OrderEntry order, Job job, Market market, CancellationToken cancellationToken)
    {
        if (await events.ReadStateAsync(order, cancellationToken) != OrderState.Open)
            return null;
        byte[] proof = await ProveAsync(order.Tree!, job, market, cancellationToken);
        return new PreparedCall(market.Chain.Deployment.Escrow.Settle(order.Terms, proof), job.Budget);
    }

    private async Task<PreparedCall?> ClaimAsync(EndowmentEntry entry, Market market, CancellationToken cancellationToken)
    {
        EscrowContract escrow = market.Chain.Deployment.Escrow;
        Endowment? latest = await escrow.FindEndowmentAsync(entry.Id, Chain.Latest, cancellationToken);
        if (latest is not null && planner.Plan(entry, WithFinalMoney(latest, entry.Terms!), market).Job is { } job)
            return new PreparedCall(escrow.Claim(entry.Id, await ProveAsync(entry.Tree!, job, market, cancellationToken)), job.Budget);
        entry.NextClaimCheck = clock.GetUtcNow() + 2 * settings.IdlePause;
        return null;
    }

    /// <summary>
    /// Combines the latest and final states conservatively: a claim counts before it is final, but a deposit counts only once it is final.
    /// </summary>
    private static Endowment WithFinalMoney(Endowment latest, Endowment final) => latest with
    {
        Balance = BigInteger.Min(latest.Balance, final.Balance),
        RatePerDay = BigInteger.Min(latest.RatePerDay, final.RatePerDay),
    };

    private async Task<byte[]> ProveAsync(BlobTree tree, Job job, Market market, CancellationToken cancellationToken)
    {
        if (job.Cost > market.Funds)
            throw new ChainException(
                $"It needs {HumanText.Wal(ulong.CreateSaturating(job.Cost))}, and the keeper has {HumanText.Wal(market.Funds)}.");
        if (job.Cost > 0 && market.Chain.GasPrice > settings.Sending.MaxFee)
            throw new ChainException($"Gas costs {GasBid.InGwei(market.Chain.GasPrice)}, which is above --evm-max-fee.");
        await blobs.ExtendAsync(tree.Blobs, job.End, cancellationToken);
        return (await prover.ProveAsync(tree, cancellationToken)).ToBytes();
    }

    private async Task<bool> ConfirmAsync(TransactionSender sender, string name)
    {
        TimeSpan limit = settings.Sending.Patience < BriefWait ? settings.Sending.Patience : BriefWait;
        if (await sender.WaitAsync(limit, Stopping) is not { } receipt)
            return false;
        await monitor.ReadAsync(Stopping);
        if (!receipt.Succeeded)
            _failure = $"{name}: the transaction {Hex.Of(receipt.Hash)} has reverted.";
        return receipt.Succeeded;
    }

    /// <summary>Tries to send a work item. A failure does not block the other work, unless the transaction may have been sent.</summary>
    private async Task<bool> TrySendAsync(TransactionSender sender, Turn turn, WorkItem work, CancellationToken cancellationToken)
    {
        try
        {
            if (await work.PrepareAsync(cancellationToken) is not { } prepared)
                return false;
            await sender.SendAsync(turn, prepared.Call, prepared.Budget - costs.DataFee, Stopping);
            return true;
        }
        catch (IdleChainException) when (turn.Replaces || _nextWakeUp <= clock.GetUtcNow())
        {
            await sender.SendAsync(turn, sender.WakeUp, budget: null, Stopping);
            _nextWakeUp = clock.GetUtcNow() + WakeUpPause;
            return true;
        }
        catch (Exception ex) when (ex is not ChainUnreachableException && !Stopping.IsCancellationRequested)
        {
            _failure = failures.Record(work.Name, ex);
            return false;
        }
    }
}
