using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.Health;

/// <summary>Measures the disk space of this process's nodes, and estimates how much more the network can store.</summary>
internal sealed class SpaceMeter(LedgerReplica replica, LocalNodes nodes, DiskReport? disks = null)
{
    /// <summary>The capacity that S3 keeps for its own work. It is not shown as free.</summary>
    public long ReservedCapacity { get; set; }

    /// <summary>Measures the encoded bytes that S3's uploads may add to the disks. It is null if this process does not serve S3.</summary>
    public Func<double>? MeasureUploadRoom { get; set; }

    /// <summary>Returns the bytes of slivers that each byte of a large blob takes.</summary>
    public static double ExpansionOf(RedStuffParameters code, EncodingType type) =>
        (double)code.Shards / code.ShardsToRead(type) + (type.HasColumns() ? 0 : (double)code.Shards / code.SecondarySymbols);

    /// <summary>
    /// Returns how many encoded bytes fit on the disks. The fullest nodes set the limit, because a blob needs space on all the shards that
    /// must confirm it. Nodes outside the given processes are assumed to have unlimited space.
    /// </summary>
    public static double FindDiskLimit(ProcessSpaceBody[] processes, int shards, EncodingType type)
    {
        // Each process reports all the free space of its file system, so divide it among the processes that share it.
        ILookup<string?, int> sharing = processes.ToLookup(static process => process.FileSystem, static process => process.Shards);
        IEnumerable<NodeSpaceBody> spaces =
            from process in processes
            where process.Shards > 0
            let share = process.FileSystem is null ? 1 : (double)process.Shards / sharing[process.FileSystem].Sum()
            from node in process.Nodes ?? (process.FreeBytes is { } free ? [new(process.Shards, free)] : [])
            select node with { FreeBytes = (ulong)(node.FreeBytes.Value * share) };
        return FindDiskLimit(spaces, shards, type);
    }

    private static double FindDiskLimit(IEnumerable<NodeSpaceBody> spaces, int shards, EncodingType type)
    {
        var limits = from node in spaces
                     where node.Shards > 0
                     let bytes = (double)node.FreeBytes.Value * shards / node.Shards
                     orderby bytes
                     select (node.Shards, Bytes: bytes);
        int fullShards = 0;
        foreach ((int held, double bytes) in limits)
        {
            fullShards += held;
            if (shards - fullShards < new RedStuffParameters(shards).ShardsToCertify(type))
                return bytes;
        }

        return double.PositiveInfinity;
    }

    /// <summary>Estimates how much more fits in both the capacity and the disks.</summary>
    public RoomBody EstimateRoom(ProcessSpaceBody[] processes, Address? s3)
    {
        // Measure before taking the ledger's lock, because a disk may be slow to answer.
        double uploadRoom = MeasureUploadRoom?.Invoke() ?? double.PositiveInfinity;
        return replica.Read(machine => EstimateRoom(machine, processes, s3, uploadRoom));
    }

    private RoomBody EstimateRoom(LedgerMachine machine, ProcessSpaceBody[] processes, Address? s3, double uploadRoom)
    {
        RedStuffParameters code = new(machine.Genesis.Shards);
        ulong unsold = machine.CapacityForSale - Math.Min(machine.UsedCapacity, machine.CapacityForSale);
        double capacity = Math.Max((double)unsold + machine.CountReusableBytes(s3) - ReservedCapacity, 0);
        capacity = Math.Min(capacity, uploadRoom);
        return new RoomBody(Fit(EncodingType.RS2), FitIfAllowed(EncodingType.Compact), FitIfAllowed(EncodingType.Balanced));

        ulong? FitIfAllowed(EncodingType type) => machine.Allows(type) ? Fit(type) : null;

        ulong Fit(EncodingType type) => (ulong)(Math.Min(capacity, FindDiskLimit(processes, code.Shards, type)) / ExpansionOf(code, type));
    }

    /// <summary>Returns null if this process has no nodes.</summary>
    public ProcessSpaceBody? Measure()
    {
        IReadOnlyList<LocalNode> local = nodes.All;
        if (local is [])
            return null;
        long stored = local.Sum(static node => node.Store.GetStatistics().StoredBytes);
        Dictionary<string, int> shards = CountShards(local);
        ProcessSpaceBody space = new(new OnDiskBody((ulong)stored, local.Count), shards.Values.Sum());
        if (disks?.MeasureFreeSpace() is not { } free)
            return space;
        string? fileSystem = free is [var only] ? only.FileSystem : null;
        return space with { FreeBytes = (ulong)free.Sum(static part => part.Bytes), Nodes = Divide(free, shards), FileSystem = fileSystem };
    }

    /// <summary>
    /// Returns how many more encoded bytes fit on this process's disks. Each disk must keep <c>Reserve * (1 + margin)</c> bytes free. The
    /// result can be negative: -100 means that 100 bytes must be freed first.
    /// </summary>
    public double MeasureRoom(EncodingType type, double margin)
    {
        if (disks?.MeasureFreeSpace() is not { } measured)
            return double.PositiveInfinity;
        FreeSpace[] free =
        [
            .. from part in measured
               where part.Reserve > 0
               select part with { Bytes = part.Unused - (long)((1 + margin) * part.Reserve) },
        ];

        // Ignore nodes without a working disk, because freeing space would not help them.
        Dictionary<string, int> shards = CountShards([.. nodes.All.Where(node => free.Any(part => part.Nodes.Contains(node.Name)))]);
        NodeSpaceBody[] spaces = Divide(Array.FindAll(free, static part => part.Bytes > 0), shards);
        double room = FindDiskLimit(spaces, replica.Read(static machine => (int)machine.Genesis.Shards), type);
        return room > 0 ? room : free.Sum(static part => Math.Min(part.Bytes, 0));
    }

    public int CountFileSystems() => disks?.MeasureFreeSpace()?.Length ?? 0;

    private Dictionary<string, int> CountShards(IReadOnlyList<LocalNode> local)
    {
        return replica.Read(machine => machine.CurrentCommittee.Members
            .Where(member => IsLocal(machine.FindNode(member.Node)!))
            .ToDictionary(member => machine.FindNode(member.Node)!.Name, static member => member.Weight));

        bool IsLocal(StorageNode member) => local.Any(node => node.Name == member.Name && node.Account.Address == member.Account);
    }

    /// <summary>Divides each file system's space among its nodes in proportion to their shards. A node without a disk gets none.</summary>
    internal static NodeSpaceBody[] Divide(FreeSpace[] free, Dictionary<string, int> shards) =>
    [
        .. from node in shards
           let bytes = free.Where(part => part.Nodes.Contains(node.Key))
               .Sum(part => (double)part.Bytes * node.Value / part.Nodes.Sum(shards.GetValueOrDefault))
           select new NodeSpaceBody(node.Value, (ulong)bytes),
    ];
}
