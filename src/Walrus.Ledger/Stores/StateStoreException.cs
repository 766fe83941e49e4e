namespace Walrus.Ledger.Stores;

/// <summary>The ledger's store failed, or cannot be used. No rule catches this, so it never aborts a transaction.</summary>
internal sealed class StateStoreException(string message, Exception? cause = null) : Exception(message, cause)
{
    /// <summary>Whether the contents are at fault: they are damaged, of another network, or in another format.</summary>
    public bool NeedsRebuild { get; init; }

    public static StateStoreException Unusable(string reason, Exception? cause = null) =>
        new($"The ledger's store cannot be used: {reason}.", cause) { NeedsRebuild = true };
}
