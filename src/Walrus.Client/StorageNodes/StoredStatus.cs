namespace Walrus.Client.StorageNodes;

/// <summary>Whether a node has a blob's metadata or a sliver. JSON uses lower-case names.</summary>
internal enum StoredStatus
{
    /// <summary>The node does not have the data.</summary>
    Nonexistent,

    /// <summary>The data is held in memory until the blob is registered.</summary>
    Buffered,

    /// <summary>The data is stored durably.</summary>
    Stored,
}

/// <summary>The result of storing metadata or a sliver.</summary>
internal enum StoreOutcome
{
    /// <summary>201: the data is now stored durably.</summary>
    Stored,

    /// <summary>200: the data was already stored.</summary>
    AlreadyStored,

    /// <summary>202: the data is held in memory until the blob is registered.</summary>
    Buffered,
}
