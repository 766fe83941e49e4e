using System.Collections.Concurrent;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Reads;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Payments;

/// <summary>The accounts of all readers that pay this gateway. An account exists as long as its channel exists on the ledger.</summary>
internal sealed class ReaderAccounts(
    LedgerReplica replica, Address gateway, IVoucherStore store, SettlementOptions options, IChannelUses? shared = null) : IDisposable
{
    private readonly ConcurrentDictionary<Address, ReaderAccount> _accounts = new();
    private readonly ConcurrentDictionary<Address, StoredVoucher> _stored = new();
    private readonly Lock _opening = new();

    /// <summary>The unpaid total of all readers.</summary>
    public UnpaidTotal Unpaid { get; } = new(options.BatchBytes);

    /// <summary>The record that the gateways of a cluster share, or null if this gateway is alone.</summary>
    public IChannelUses? Shared => shared;

    /// <summary>Loads the vouchers that a previous process saved.</summary>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        foreach (StoredVoucher voucher in await store.LoadAsync(cancellationToken))
            _stored[voucher.Latest.Reader] = voucher;
    }

    /// <summary>Returns a reader's account, updated from the ledger, or null if the reader has no channel to this gateway.</summary>
    public ReaderAccount? Find(Address reader)
    {
        (ReadChannel? channel, NetworkId network) = replica.Read(machine => (machine.FindChannel(reader, gateway), machine.Network));
        if (channel is null)
            return null;
        lock (_opening)
        {
            if (_accounts.TryGetValue(reader, out ReaderAccount? known) && known.Channel.Id == channel.Id)
            {
                known.Follow(channel);
                return known;
            }

            known?.WriteOff();
            StoredVoucher? kept = _stored.TryGetValue(reader, out StoredVoucher? stored) && stored.Latest.Voucher.Channel == channel.Id
                ? stored
                : null;
            return _accounts[reader] = new ReaderAccount(network, channel, kept, options, Unpaid);
        }
    }

    /// <summary>
    /// Opens the accounts that a previous process saved, and deletes those whose channels no longer exist. The replica must be up to date.
    /// </summary>
    public async Task AdoptAsync()
    {
        foreach (Address reader in _stored.Keys)
        {
            if (Find(reader) is { } account && _stored[reader].Latest.Voucher.Channel == account.Channel.Id)
                continue;
            await store.DeleteAsync(reader);
        }

        _stored.Clear();
    }

    /// <summary>
    /// Returns the vouchers to settle. If <paramref name="whileReading"/> is false, readers with running reads are skipped.
    /// </summary>
    public IReadOnlyList<UnsettledVoucher> Unsettled(bool whileReading = true) =>
        [.. _accounts.Values.Select(account => account.FindUnsettled(whileReading)).OfType<UnsettledVoucher>()];

    /// <summary>Returns whether any reader with an unsettled voucher is closing its channel.</summary>
    public bool IsAnyClosing() =>
        _accounts.Values.Any(account => account.FindUnsettled() is not null && FindChannel(account)?.WithdrawableFrom is not null);

    /// <summary>Returns an account's current channel from the ledger, or null if it no longer exists.</summary>
    public ReadChannel? FindChannel(ReaderAccount account)
    {
        ReadChannel? channel = replica.Read(machine => machine.FindChannel(account.Reader, gateway));
        return channel?.Id == account.Channel.Id ? channel : null;
    }

    /// <summary>Removes the readers whose channels no longer exist.</summary>
    public async Task SweepAsync()
    {
        foreach ((Address reader, ReaderAccount account) in _accounts)
        {
            if (FindChannel(account) is not null || !_accounts.TryRemove(new(reader, account)))
                continue;
            account.WriteOff();
            await store.DeleteAsync(reader);
            if (shared is not null)
                await shared.DeleteAsync(account.Channel.Id);
        }
    }

    /// <summary>Saves an account. The task completes when the data is durable.</summary>
    public async Task SaveAsync(ReaderAccount account)
    {
        await account.SaveLock.WaitAsync();
        try
        {
            if (account.ToStore() is { } kept)
                await store.SaveAsync(kept);
        }
        finally
        {
            account.SaveLock.Release();
        }
    }

    /// <summary>Saves all accounts. The delivered and served byte counts are exact only after all reads have finished.</summary>
    public async Task SaveAllAsync()
    {
        foreach (ReaderAccount account in _accounts.Values)
            await SaveAsync(account);
    }

    public void Dispose()
    {
        foreach (ReaderAccount account in _accounts.Values)
            account.Dispose();
    }
}
