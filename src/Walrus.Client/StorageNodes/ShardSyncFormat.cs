using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Client.StorageNodes;

/// <summary>The format and limits of a shard sync response: a version, a count, and that many blob ids with their slivers.</summary>
internal static class ShardSyncFormat
{
    /// <summary>The maximum number of slivers in one request or response.</summary>
    public const int MaxSlivers = 1000;

    /// <summary>The size limit of a response in bytes. It does not apply to the first sliver.</summary>
    public const long MaxBytes = 64L << 20;

    /// <summary>The size of the blob id and axis that precede each sliver.</summary>
    public const int EntryOverhead = Bytes32.Length + 1;

    private const byte Version1 = 0;

    /// <summary>Creates the header that precedes the first sliver.</summary>
    public static byte[] Head(int count)
    {
        BcsWriter writer = new();
        writer.U8(Version1);
        writer.Uleb((uint)count);
        return writer.ToArray();
    }

    /// <summary>Creates the prefix of one sliver.</summary>
    public static byte[] EntryHead(BlobId blob, Axis axis)
    {
        BcsWriter writer = new();
        writer.Bytes32(blob.Bytes);
        writer.U8((byte)axis);
        return writer.ToArray();
    }

    /// <exception cref="BcsException">The version is not supported.</exception>
    internal static void RequireVersion(byte version)
    {
        if (version != Version1)
            throw new BcsException($"{version} is not a known version of a shard sync response.");
    }
}
