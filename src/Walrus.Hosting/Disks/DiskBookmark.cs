using System.Collections.Concurrent;
using Walrus.Core.Bcs;
using Walrus.Hosting.Hardware;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Networks;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Devices;
using Walrus.Storage.Disks;

namespace Walrus.Hosting.Disks;

/// <summary>
/// Stores a node's bookmark on each of its disks, so that every disk independently protects its slivers from a wrong ledger.
/// </summary>
internal sealed class DiskBookmark(DiskSet disks, NetworkId network, IDiskHardware hardware) : ILedgerBookmark
{
    private readonly ConcurrentDictionary<DiskStore, Copy> _copies = [];

    /// <summary>
    /// Whether the node has accepted the ledger in this run. No blobs are moved before that, as they may belong to another network.
    /// </summary>
    public bool IsWritten { get; private set; }

    /// <summary>Returns the most restrictive copy: a bookmark of another network if there is one, otherwise the latest.</summary>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync(CancellationToken cancellationToken = default)
    {
        List<BlockHeader> headers = [];
        foreach (DiskStore disk in disks.InService)
        {
            try
            {
                if (await CopyOn(disk).ReadAsync(cancellationToken) is { IsEmpty: false } place)
                    headers.Add(BcsFormat.FromBytes<BlockHeader>(place.Span));
            }
            catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
            {
                disks.Fail(disk, ex.Message);
            }
        }

        if (headers.MaxBy(header => (header.Network != network, header.Height)) is not { } strictest)
            return null;
        return BcsFormat.ToBytes(strictest);
    }

    /// <summary>Fails only if the write fails on every disk. An older bookmark on a full or hung disk is still valid.</summary>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> place, CancellationToken cancellationToken = default)
    {
        Task[] writes = [.. disks.InService.Select(disk => CopyOn(disk).WriteAsync(place, cancellationToken))];
        Task all = Task.WhenAll(writes);
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (!writes.Any(static write => write.IsCompletedSuccessfully))
            await all;
        IsWritten = true;
    }

    private Copy CopyOn(DiskStore disk) => _copies.GetOrAdd(disk, _ => new Copy(disks, disk, hardware));

    /// <summary>The bookmark on one disk. The node's grain calls this class, so its methods must not block on the disk.</summary>
    private sealed class Copy(DiskSet disks, DiskStore disk, IDiskHardware hardware)
    {
        private readonly LocalLedgerBookmark _file = new(disk.Folder)
        {
            OpenDevice = folder => new MonitoredDevice(hardware.Open(folder), disk.Monitor),
        };

        private Task _lastWrite = Task.CompletedTask;

        public Task<ReadOnlyMemory<byte>?> ReadAsync(CancellationToken cancellationToken) =>
            Task.Run(() => _file.ReadAsync(cancellationToken).AsTask(), cancellationToken);

        public async Task WriteAsync(ReadOnlyMemory<byte> place, CancellationToken cancellationToken)
        {
            if (disk.Monitor.IsHung)
                throw new IOException($"{disk.Folder} does not respond.");
            try
            {
                _lastWrite = WriteAfterAsync(_lastWrite, place);
                await _lastWrite.WaitAsync(hardware.HangTimeout, cancellationToken);
            }
            catch (TimeoutException exception)
            {
                throw new IOException($"{disk.Folder} does not respond.", exception);
            }
        }

        private async Task WriteAfterAsync(Task previous, ReadOnlyMemory<byte> place)
        {
            await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Task write = Task.CompletedTask;
            await DiskThreads.Shared.RunAsync(() =>
            {
                RequirePresent();
                write = _file.WriteAsync(place).AsTask();
            });
            await write;
        }

        /// <summary>
        /// Checks that the store is still present. Otherwise the first write would recreate a missing folder, possibly on the system disk.
        /// </summary>
        private void RequirePresent()
        {
            try
            {
                using (disk.Monitor.Reads.Begin())
                    hardware.Probe(disk.Folder);
            }
            catch (IOException exception)
            {
                disks.Fail(disk, exception.Message);
                throw;
            }
        }
    }
}
