using System.Net.NetworkInformation;

namespace Aspire.Hosting;

/// <summary>Finds ports for storage nodes. They must be consecutive, so Aspire cannot allocate them.</summary>
internal static class NodePorts
{
    // This range is below Aspire's range and the ephemeral ports.
    private const int First = 6_700, Count = 1_100;

    private static int _offset = Random.Shared.Next(Count);

    /// <summary>Returns the first of several free ports. Each call begins its search after the ports of the previous one.</summary>
    public static int Find(int nodes)
    {
        HashSet<int> taken =
            [.. IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(static listener => listener.Port)];
        for (int tried = 0; tried < Count; tried += nodes)
        {
            int first = First + (Interlocked.Add(ref _offset, nodes) - nodes) % Count;
            if (!taken.Overlaps(Enumerable.Range(first, nodes)))
                return first;
        }

        throw new DistributedApplicationException(
            $"The storage nodes need {nodes} consecutive free ports between {First} and {First + Count}.");
    }
}
