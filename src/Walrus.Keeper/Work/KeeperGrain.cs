using Microsoft.Extensions.Hosting;
using Orleans.Placement;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Evm.Sending;
using Walrus.Grains.Checkpoints;
using Walrus.Grains.Ledger;
using Walrus.Grains.Placement;
using Walrus.Grains.Time;
using Walrus.Keeper.Books;
using Walrus.Keeper.Watching;
using Walrus.Ledger.Evm;

namespace Walrus.Keeper.Work;

/// <summary>Sends the transactions of one key on one chain. The grain's key is <c>CHAIN ID/ADDRESS</c>.</summary>
[Alias("walrus.keeper"), GrainInterfaceType("walrus.keeper")]
internal interface IKeeperGrain : IGrainWithStringKey
{
    /// <summary>Does what is due, until a transaction has to wait for its block. Returns the last failure, or null.</summary>
    [Alias("act"), ResponseTimeout("00:10:00")]
    Task<string?> ActAsync();
}

/// <summary>
/// Owns the key's nonce, and extends blobs before it asks to be paid. It has no state of its own: a round may be cut short anywhere.
/// </summary>
/// <remarks>It activates at its caller, because only processes with a keeper have the key.</remarks>
[PreferLocalPlacement]
internal sealed class KeeperGrain(
    Chain chain, KeeperSettings settings, ChainWatch watch, EscrowBook book, Planner planner, KeeperBlobs blobs, LightClientUpkeep upkeep,
    StorageProver prover, KeeperMetrics metrics, FailureLog failures, LedgerReplica replica, NetworkClock clock,
    IHostApplicationLifetime lifetime) : Grain, IKeeperGrain
{
    private const int TransactionsPerRound = 32;

    // A development chain has made its block by then, before its clock is moved on.
    private static readonly TimeSpan BriefWait = TimeSpan.FromSeconds(3);

    private (ulong ChainId, TransactionSender Sender)? _sending;
    private string? _failure;

    /// <summary>A call, and the most wei that it may cost.</summary>
    private sealed record PreparedCall(ContractCall Call, BigInteger? Budget);

    /// <summary>Work that ends in a transaction. Preparing it returns null if none is needed after all.</summary>
    private sealed record WorkItem(string Name, Func<Task<PreparedCall?>> PrepareAsync);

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
        catch (Exception failure) when (!Stopping.IsCancellationRequested)
        {
            return failures.Note("Sending transactions", failure);
        }
    }

    /// <summary>Returns whether a transaction has got into a block.</summary>
    private async Task<bool> SendNextAsync()
    {
        ChainView view = watch is { Failure: null, View: { } known } ? known : await watch.ReadAsync(Stopping);
        TransactionSender sender = SenderOn(view.Deployment.ChainId);
        if (sender.Delay > settings.Sending.Patience)
            _failure = $"A transaction has waited for {sender.Delay.TotalSeconds:0} s. Compare --evm-max-fee with the price of gas.";
        bool isIdle = !await HasWorkAsync(view) && sender.Delay == TimeSpan.Zero;
        if (isIdle || await sender.TakeTurnAsync(Stopping) is not { } turn)
            return false;

        // What is read after the turn shows all that earlier turns have done.
        view = await watch.ReadAsync(Stopping);
        foreach (WorkItem work in ListWork(view))
        {
            if (await TrySendAsync(sender, turn, work))
                return await ConfirmAsync(sender, work.Name);
        }

        return false;
    }

    private TransactionSender SenderOn(ulong chainId)
    {
        if (_sending?.ChainId != chainId)
            _sending = (chainId, new(chain, chainId, settings.Key, settings.Sending, clock.Underlying) { Mined = metrics.Count });
        return _sending.Value.Sender;
    }

    private async Task<bool> HasWorkAsync(ChainView view) =>
        ListWork(view).Skip(1).Any() || await upkeep.FindCallAsync(view, Stopping) is not null;

    /// <summary>The light client comes first, because proofs depend on it.</summary>
    private IEnumerable<WorkItem> ListWork(ChainView view)
    {
        yield return new WorkItem("The light client", () => MaintainLightClientAsync(view));
        Market market = planner.ReadMarket(view);
        if (market.Obstacle is not null)
            yield break;
        foreach (OrderEntry order in book.Orders)
        {
            if (planner.Plan(order, market).Job is { Unstored: [] } job)
                yield return new WorkItem($"Order {Hex.Of(order.Id)}", () => SettleAsync(order, job, market));
        }

        foreach (EndowmentEntry entry in book.Endowments.Where(entry => planner.Plan(entry, entry.Terms!, market).Job is not null))
            yield return new WorkItem($"Endowment {entry.Id}", () => ClaimAsync(entry, market));
    }

    private async Task<PreparedCall?> MaintainLightClientAsync(ChainView view) =>
        await upkeep.FindCallAsync(view, Stopping) is { } call ? new PreparedCall(call, Budget: null) : null;

    private async Task<PreparedCall?> SettleAsync(OrderEntry order, Job job, Market market)
    {
        byte[] proof = await ProveAsync(order.Tree!, job, market);
        return new PreparedCall(market.Chain.Deployment.Escrow.Settle(order.Terms, proof), job.Budget);
    }

    /// <summary>A claim that is not final yet counts as made, and money that is not final yet does not count.</summary>
    private async Task<PreparedCall?> ClaimAsync(EndowmentEntry entry, Market market)
    {
        EscrowContract escrow = market.Chain.Deployment.Escrow;
        if (entry.Terms is not { } final || await escrow.FindEndowmentAsync(entry.Id, Chain.Latest, Stopping) is not { } latest)
            return null;
        return planner.Plan(entry, latest with { Balance = BigInteger.Min(latest.Balance, final.Balance) }, market).Job is { } job
            ? new PreparedCall(escrow.Claim(entry.Id, await ProveAsync(entry.Tree!, job, market)), job.Budget)
            : null;
    }

    private async Task<byte[]> ProveAsync(BlobTree tree, Job job, Market market)
    {
        if (job.Cost > market.Funds)
            throw new ChainException($"It needs {job.Cost} FROST, and the keeper has {market.Funds}.");
        if (job.Cost > 0 && market.Chain.GasPrice > settings.Sending.MaxFee)
            throw new ChainException($"Gas costs {GasBid.InGwei(market.Chain.GasPrice)}, which is above --evm-max-fee.");
        await blobs.ExtendAsync(tree.Blobs, job.End, Stopping);
        return (await prover.ProveAsync(tree, Stopping)).ToBytes();
    }

    private async Task<bool> ConfirmAsync(TransactionSender sender, string name)
    {
        TimeSpan limit = settings.Sending.Patience < BriefWait ? settings.Sending.Patience : BriefWait;
        if (await sender.WaitAsync(limit, Stopping) is not { } receipt)
            return false;
        await watch.ReadAsync(Stopping);
        if (!receipt.Succeeded)
            _failure = $"{name}: the transaction {Hex.Of(receipt.Hash)} has reverted.";
        return receipt.Succeeded;
    }

    /// <summary>One failure does not hold up the other work, unless a transaction may be on its way.</summary>
    private async Task<bool> TrySendAsync(TransactionSender sender, Turn turn, WorkItem work)
    {
        try
        {
            if (await work.PrepareAsync() is not { } prepared)
                return false;
            await sender.SendAsync(turn, prepared.Call, prepared.Budget, Stopping);
            return true;
        }
        catch (Exception failure) when (failure is not ChainUnreachableException && !Stopping.IsCancellationRequested)
        {
            _failure = failures.Note(work.Name, failure);
            return false;
        }
    }
}
