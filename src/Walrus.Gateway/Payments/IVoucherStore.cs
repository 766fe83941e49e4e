using Walrus.Core.Identifiers;

namespace Walrus.Gateway.Payments;

/// <summary>
/// Stores each reader's latest voucher, so that unsettled vouchers survive a crash. Calls for different readers may run concurrently.
/// </summary>
internal interface IVoucherStore
{
    /// <summary>Loads all stored vouchers.</summary>
    ValueTask<IReadOnlyList<StoredVoucher>> LoadAsync(CancellationToken cancellation);

    /// <summary>Replaces the reader's stored voucher. The task completes when the voucher is durable.</summary>
    ValueTask SaveAsync(StoredVoucher voucher);

    /// <summary>Deletes a reader's voucher.</summary>
    ValueTask DeleteAsync(Address reader);
}

/// <summary>An in-memory voucher store, for networks that do not persist data.</summary>
internal sealed class MemoryVoucherStore : IVoucherStore
{
    private readonly System.Collections.Concurrent.ConcurrentDictionary<Address, StoredVoucher> _vouchers = new();

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<StoredVoucher>> LoadAsync(CancellationToken cancellation) => new([.. _vouchers.Values]);

    /// <inheritdoc/>
    public ValueTask SaveAsync(StoredVoucher voucher)
    {
        ArgumentNullException.ThrowIfNull(voucher);
        _vouchers[voucher.Latest.Reader] = voucher;
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public ValueTask DeleteAsync(Address reader)
    {
        _vouchers.TryRemove(reader, out _);
        return ValueTask.CompletedTask;
    }
}
