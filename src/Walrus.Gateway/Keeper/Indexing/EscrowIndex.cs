using System.Collections.Concurrent;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;

namespace Walrus.Gateway.Keeper.Indexing;

/// <summary>
/// An index of this keeper's orders and endowments, built from the events of final blocks. Only one caller at a time may update it.
/// </summary>
internal sealed class EscrowIndex(
    Chain chain, KeeperSettings settings, IndexFolder folder, StagedBlobs staged, EndowmentReader reader, ChainMonitor monitor)
{
    // Clients can query an order for this long after its deadline.
    private const ulong Memory = Endowment.Day;

    private const int RangesPerRound = 16, EndowmentsPerRound = 64;

    private readonly ConcurrentDictionary<Bytes32, OrderEntry> _orders = new();
    private readonly ConcurrentDictionary<Bytes32, EndowmentEntry> _endowments = new();
    private readonly LogReader _logs = new(chain, settings.Escrow, topics: []);

    private volatile ChainBlock? _cursor;
    private bool _isRecalled, _isSwept;

    /// <summary>The orders, with the earliest deadline first.</summary>
    public IEnumerable<OrderEntry> Orders => _orders.Values.OrderBy(static order => order.Terms.Deadline);

    public IEnumerable<EndowmentEntry> Endowments =>
        _endowments.Values.Where(static entry => entry.Terms is not null).OrderBy(static entry => entry.Terms!.PaidUntil);

    /// <summary>The last block whose events have been recorded.</summary>
    public ulong LastBlock => _cursor?.Number ?? 0;

    public OrderEntry? Find(Bytes32 id) => _orders.GetValueOrDefault(id);

    /// <summary>Does a bounded amount of work, and returns whether the index has caught up with the final block.</summary>
    public async Task<bool> UpdateAsync(ChainBlock final, CancellationToken cancellationToken)
    {
        if (!_isRecalled)
            Recall();
        if (_cursor is { } cursor && await IsReplacedAsync(cursor, final, cancellationToken))
            StartOver();
        if (!await ReadEventsAsync(final, cancellationToken) || !await ReadEndowmentsAsync(final, cancellationToken))
            return false;
        Prune(final.Time);
        return true;
    }

    /// <summary>
    /// Returns whether a reorganization has replaced a block. Only a conflicting block proves this, so the method throws if the server
    /// lacks the block or lags behind it, and the check is retried later.
    /// </summary>
    private async Task<bool> IsReplacedAsync(ChainBlock known, ChainBlock final, CancellationToken cancellationToken)
    {
        if (known.Number <= final.Number)
            return (await GetBlockAsync(known.Number, final, cancellationToken)).Hash != known.Hash;
        // An ancestor cannot be newer than its descendant. The time is 0 if release 1.1 saved the block.
        if (known.Time > 0 && final.Time > known.Time)
            return true;
        throw new ChainException($"The chain at {chain.Name} lags: its final block is {final.Number}, but {known.Number} was final.");
    }

    private async Task<ChainBlock> GetBlockAsync(ulong number, ChainBlock final, CancellationToken cancellationToken) =>
        number == final.Number ? final : await chain.GetBlockAsync(Hex.OfNumber(number), cancellationToken);

    private async Task<bool> ReadEventsAsync(ChainBlock final, CancellationToken cancellationToken)
    {
        ulong from = _cursor?.Number + 1 ?? settings.FirstBlock;
        for (int ranges = 0; ranges < RangesPerRound && from <= final.Number; ranges++)
        {
            (ChainLog[] logs, ulong last) = await _logs.ReadSomeAsync(from, final.Number, cancellationToken);
            ChainBlock reached = await GetBlockAsync(last, final, cancellationToken);
            foreach (ChainLog log in logs)
                Take(log);
            folder.SaveCursor(reached);
            (_cursor, from) = (reached, last + 1);
        }

        return from > final.Number;
    }

    private void Recall()
    {
        _cursor = folder.FindCursor();
        if (_cursor is null)
            folder.ForgetEvents();
        foreach (Bytes32 id in folder.List(IndexFolder.Orders))
        {
            if (IndexFolder.FindNote(folder.Of(IndexFolder.Orders, id), IndexFolder.Event) is { } data)
                AddOrder(id, data);
        }

        foreach (Bytes32 id in folder.List(IndexFolder.Endowments))
        {
            if (IndexFolder.FindNote(folder.Of(IndexFolder.Endowments, id), IndexFolder.Event) is { } data)
                AddEndowment(id, data);
        }

        _isRecalled = true;
    }

    /// <summary>
    /// Resets the index after a final block was replaced, because it had too few confirmations or a development chain restarted. Uploads
    /// are kept.
    /// </summary>
    private void StartOver()
    {
        folder.ForgetEvents();
        foreach (OrderEntry order in _orders.Values)
            staged.Forget(order);
        _orders.Clear();
        _endowments.Clear();
        _cursor = null;
        monitor.VerifyAgain();
    }

    private void Take(ChainLog log)
    {
        if (log.Topics is not [var kind, var id, ..])
            return;
        bool namesUs = log.Topics is [_, _, var keeper] && keeper == settings.Key.Address.Word;
        if (kind == EscrowContract.Ordered && namesUs)
        {
            AddOrder(id, log.Data);
        }
        else if (kind == EscrowContract.Settled && Find(id) is { } order)
        {
            IndexFolder.Record(order.Folder, IndexFolder.Settled, []);
            order.IsClosed = true;
        }
        else if (kind == EscrowContract.Endowed && namesUs)
        {
            // An owner can correct the contents by assigning the same keeper again.
            IndexFolder.Delete(folder.Of(IndexFolder.Endowments, id));
            AddEndowment(id, log.Data);
        }
        else if (_endowments.TryGetValue(id, out EndowmentEntry? endowment))
        {
            endowment.HasChanged = true;
            if (kind == EscrowContract.Claimed && namesUs)
                endowment.RecordClaim(log.Data);
            else if (kind == EscrowContract.RateRaised)
                endowment.RecordRaise();
        }
    }

    private void AddOrder(Bytes32 id, byte[] data)
    {
        if (_orders.ContainsKey(id))
            return;
        (Order terms, byte[] contents) = Order.ReadEvent(data);
        OrderEntry order = new(terms, folder.Of(IndexFolder.Orders, id), contents);
        IndexFolder.Record(order.Folder, IndexFolder.Event, data);
        staged.Recall(order);
        _orders[id] = order;
    }

    private void AddEndowment(Bytes32 id, byte[] data)
    {
        EndowmentEntry endowment = new(id, folder.Of(IndexFolder.Endowments, id), new AbiReader(data).Bytes());
        IndexFolder.Record(endowment.Folder, IndexFolder.Event, data);
        _endowments[id] = endowment;
    }

    private async Task<bool> ReadEndowmentsAsync(ChainBlock final, CancellationToken cancellationToken)
    {
        int read = 0;
        foreach ((Bytes32 id, EndowmentEntry entry) in _endowments)
        {
            if (entry is { HasChanged: true, Unconfirmed: null })
            {
                if (++read > EndowmentsPerRound)
                    return false;
                entry.Unconfirmed = await reader.ReadAsync(entry.Id, final, cancellationToken);
                entry.HasChanged = false;
            }

            if (await ConfirmAsync(entry, final, cancellationToken) && !HasLeft(entry, final.Time))
                continue;
            IndexFolder.Delete(entry.Folder);
            _endowments.TryRemove(id, out _);
        }

        return true;
    }

    /// <summary>Applies an endowment's pending state once its block is final. Returns false if the endowment is closed.</summary>
    private async Task<bool> ConfirmAsync(EndowmentEntry entry, ChainBlock final, CancellationToken cancellationToken)
    {
        if (entry.Unconfirmed is not { } reading || reading.Block.Number > final.Number)
            return true;
        if (await IsReplacedAsync(reading.Block, final, cancellationToken))
            entry.HasChanged = true;
        else if (reading.Terms is null)
            return false;
        else
            entry.Terms = reading.Terms;
        entry.Unconfirmed = null;
        return true;
    }

    private bool HasLeft(EndowmentEntry entry, ulong time) =>
        entry is { HasChanged: false, Unconfirmed: null, Terms: { } terms }
        && terms.KeeperAt(time) != settings.Key.Address && terms.NextKeeper != settings.Key.Address;

    private void Prune(ulong now)
    {
        foreach (OrderEntry order in _orders.Values.Where(order => now > Memory && order.Terms.Deadline < now - Memory))
        {
            staged.Forget(order);
            IndexFolder.Delete(order.Folder);
            _orders.TryRemove(order.Id, out _);
        }

        if (_isSwept)
            return;
        foreach (Bytes32 orphan in folder.List(IndexFolder.Orders).Where(id => !_orders.ContainsKey(id)))
            IndexFolder.Delete(folder.Of(IndexFolder.Orders, orphan));
        _isSwept = true;
    }
}
