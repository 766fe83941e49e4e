namespace Walrus.Ledger.Stores;

/// <summary>Thrown when the ledger's store fails or cannot be used. No rule catches it, so it never aborts a transaction.</summary>
internal sealed class StateStoreException(string message, Exception? cause = null) : Exception(message, cause)
{
    /// <summary>Whether the store's contents are corrupt, belong to another network, or have a different format.</summary>
    public bool NeedsRebuild { get; init; }

    public static StateStoreException Unusable(string reason, Exception? cause = null) =>
        new($"The ledger's store cannot be used: {reason}.", cause) { NeedsRebuild = true };
}
