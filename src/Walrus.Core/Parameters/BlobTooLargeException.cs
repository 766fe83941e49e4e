namespace Walrus.Core.Parameters;

/// <summary>Thrown when a blob exceeds the maximum size for the network's shard count.</summary>
internal sealed class BlobTooLargeException : ProtocolException
{
    /// <summary>Creates the exception. The size and the limit are in bytes.</summary>
    public BlobTooLargeException(long size, long limit, int shards)
        : base($"A blob of {size} bytes exceeds the {limit} bytes that {shards} shards can hold.")
    {
        Size = size;
        Limit = limit;
    }

    /// <summary>The unencoded size of the rejected blob in bytes.</summary>
    public long Size { get; }

    /// <summary>The maximum unencoded size of a blob in bytes.</summary>
    public long Limit { get; }
}
