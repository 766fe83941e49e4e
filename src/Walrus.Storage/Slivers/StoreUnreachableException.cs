namespace Walrus.Storage.Slivers;

/// <summary>The store's service does not respond, or its files cannot be opened. No data is known to be lost, so retry later.</summary>
/// <param name="reason">A message that names the service and describes the failure.</param>
/// <param name="inner">The error that the service's client reported.</param>
internal sealed class StoreUnreachableException(string reason, Exception? inner = null) : StorageException(reason, inner);
