using System.Collections.Concurrent;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;

namespace Walrus.Keeper.Books;

/// <summary>The orders and endowments that name this keeper, from the events of final blocks. One caller at a time may update it.</summary>
internal sealed class EscrowBook(Chain chain, KeeperSettings settings, BookFolder folder, StagedBlobs staged)
{
    // Clients can ask about an order for this long after its deadline.
    private const ulong Memory = Endowment.Day;

    private readonly ConcurrentDictionary<Bytes32, OrderEntry> _orders = new();
    private readonly ConcurrentDictionary<Bytes32, EndowmentEntry> _endowments = new();
    private readonly EscrowContract _escrow = new(chain, settings.Escrow);
    private readonly LogReader _logs = new(chain, settings.Escrow,
    [[
        EscrowContract.Ordered, EscrowContract.Settled, EscrowContract.Endowed,
        EscrowContract.Funded, EscrowContract.Claimed, EscrowContract.Closed,
    ]]);

    private (ulong Number, Bytes32 Hash)? _cursor;
    private bool _isRecalled, _isSwept;

    /// <summary>The most urgent come first.</summary>
    public IEnumerable<OrderEntry> Orders => _orders.Values.OrderBy(static order => order.Terms.Deadline);

    public IEnumerable<EndowmentEntry> Endowments =>
        _endowments.Values.Where(static entry => entry.Terms is not null).OrderBy(static entry => entry.Terms!.PaidUntil);

    public OrderEntry? Find(Bytes32 id) => _orders.GetValueOrDefault(id);

    public async Task UpdateAsync(ChainBlock final, CancellationToken cancellationToken)
    {
        if (!_isRecalled)
            Recall();
        if (_cursor is { } cursor && cursor.Hash != final.Hash
            && (await chain.FindBlockAsync(Hex.OfNumber(cursor.Number), cancellationToken))?.Hash != cursor.Hash)
            StartOver();
        for (ulong from = _cursor?.Number + 1 ?? settings.FirstBlock; from <= final.Number; from++)
        {
            (ChainLog[] logs, from) = await _logs.ReadSomeAsync(from, final.Number, cancellationToken);
            foreach (ChainLog log in logs)
                Take(log);
            Bytes32 hash = from == final.Number ? final.Hash : (await chain.GetBlockAsync(Hex.OfNumber(from), cancellationToken)).Hash;
            folder.SaveCursor(from, hash);
            _cursor = (from, hash);
        }

        // A provider that lags may not have the endowments that are already noted.
        if (final.Number >= _cursor?.Number)
            await ReadEndowmentsAsync(final, cancellationToken);
        Prune(final.Time);
    }

    private void Recall()
    {
        _cursor = folder.FindCursor();
        if (_cursor is null)
            folder.ForgetEvents();
        foreach (Bytes32 id in folder.List(BookFolder.Orders))
        {
            if (BookFolder.FindNote(folder.Of(BookFolder.Orders, id), BookFolder.Event) is { } data)
                AddOrder(id, data);
        }

        foreach (Bytes32 id in folder.List(BookFolder.Endowments))
        {
            if (BookFolder.FindNote(folder.Of(BookFolder.Endowments, id), BookFolder.Event) is { } data)
                AddEndowment(id, data);
        }

        _isRecalled = true;
    }

    /// <summary>A final block is gone: the provider lags, or a development chain has restarted. Uploads stay on disk.</summary>
    private void StartOver()
    {
        folder.ForgetEvents();
        foreach (OrderEntry order in _orders.Values)
            staged.Forget(order);
        _orders.Clear();
        _endowments.Clear();
        _cursor = null;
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
            BookFolder.Note(order.Folder, BookFolder.Settled, []);
            order.IsClosed = true;
        }
        else if (kind == EscrowContract.Endowed && namesUs)
        {
            // An owner can correct the contents by naming the keeper again.
            BookFolder.Delete(folder.Of(BookFolder.Endowments, id));
            AddEndowment(id, log.Data);
        }
        else if (_endowments.TryGetValue(id, out EndowmentEntry? endowment))
        {
            endowment.HasChanged = true;
            if (kind == EscrowContract.Claimed && namesUs)
                endowment.NoteClaim(log.Data);
        }
    }

    private void AddOrder(Bytes32 id, byte[] data)
    {
        if (_orders.ContainsKey(id))
            return;
        (Order terms, byte[] contents) = Order.ReadEvent(data);
        OrderEntry order = new(terms, folder.Of(BookFolder.Orders, id), contents);
        BookFolder.Note(order.Folder, BookFolder.Event, data);
        staged.Recall(order);
        _orders[id] = order;
    }

    private void AddEndowment(Bytes32 id, byte[] data)
    {
        EndowmentEntry endowment = new(id, folder.Of(BookFolder.Endowments, id), new AbiReader(data).Bytes());
        BookFolder.Note(endowment.Folder, BookFolder.Event, data);
        _endowments[id] = endowment;
    }

    private async Task ReadEndowmentsAsync(ChainBlock final, CancellationToken cancellationToken)
    {
        EvmAddress us = settings.Key.Address;
        foreach ((Bytes32 id, EndowmentEntry entry) in _endowments)
        {
            if (entry.HasChanged)
                entry.Terms = await _escrow.FindEndowmentAsync(entry.Id, Hex.OfNumber(final.Number), cancellationToken);
            entry.HasChanged = false;
            if (entry.Terms is { } terms && (terms.KeeperAt(final.Time) == us || terms.NextKeeper == us))
                continue;
            BookFolder.Delete(entry.Folder);
            _endowments.TryRemove(id, out _);
        }
    }

    private void Prune(ulong now)
    {
        foreach (OrderEntry order in _orders.Values.Where(order => now > Memory && order.Terms.Deadline < now - Memory))
        {
            staged.Forget(order);
            BookFolder.Delete(order.Folder);
            _orders.TryRemove(order.Id, out _);
        }

        if (_isSwept)
            return;
        foreach (Bytes32 orphan in folder.List(BookFolder.Orders).Where(id => !_orders.ContainsKey(id)))
            BookFolder.Delete(folder.Of(BookFolder.Orders, orphan));
        _isSwept = true;
    }
}
