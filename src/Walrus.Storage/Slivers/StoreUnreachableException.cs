namespace Walrus.Storage.Slivers;

/// <summary>The store's service does not answer, or its files cannot be opened. Nothing is known to be lost: try again.</summary>
/// <param name="reason">Which service, and what happened.</param>
/// <param name="inner">What the service's client reported.</param>
public sealed class StoreUnreachableException(string reason, Exception? inner = null) : StorageException(reason, inner);
