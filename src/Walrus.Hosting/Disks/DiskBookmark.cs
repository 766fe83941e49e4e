using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Networks;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Disks;

namespace Walrus.Hosting.Disks;

/// <summary>A node's bookmark on each of its disks, so that each one protects its slivers from a wrong ledger by itself.</summary>
internal sealed class DiskBookmark(DiskSet disks, NetworkId network, IDiskHardware hardware) : ILedgerBookmark
{
    private readonly Dictionary<DiskStore, LocalLedgerBookmark> _copies =
        disks.All.ToDictionary(static disk => disk, disk => new LocalLedgerBookmark(disk.Folder) { OpenDevice = hardware.Open });

    /// <summary>Whether the node has accepted the ledger in this run. Until then no blob moves, as it may be another network's.</summary>
    public bool IsWritten { get; private set; }

    /// <summary>The strictest of the copies: one of another network, or else the latest.</summary>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync(CancellationToken cancellationToken = default)
    {
        List<BlockHeader> headers = [];
        foreach (DiskStore disk in disks.InService)
        {
            try
            {
                if (await _copies[disk].ReadAsync(cancellationToken) is { IsEmpty: false } place)
                    headers.Add(BcsFormat.FromBytes<BlockHeader>(place.Span));
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                disks.Fail(disk, error.Message);
            }
        }

        if (headers.MaxBy(header => (header.Network != network, header.Height)) is not { } strictest)
            return null;
        return BcsFormat.ToBytes(strictest);
    }

    /// <summary>Fails only if no disk takes it. An earlier place on a full disk is still true.</summary>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> place, CancellationToken cancellationToken = default)
    {
        DiskStore[] present = Array.FindAll(disks.InService, IsPresent);
        Task[] writes = [.. present.Select(disk => _copies[disk].WriteAsync(place, cancellationToken).AsTask())];
        Task all = Task.WhenAll(writes);
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (!writes.Any(static write => write.IsCompletedSuccessfully))
            await all;
        IsWritten = true;
    }

    /// <summary>A first write would create a missing folder again, perhaps on the system's disk.</summary>
    private bool IsPresent(DiskStore disk)
    {
        try
        {
            hardware.Probe(disk.Folder);
            return true;
        }
        catch (IOException error)
        {
            disks.Fail(disk, error.Message);
            return false;
        }
    }
}
