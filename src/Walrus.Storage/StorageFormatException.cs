namespace Walrus.Storage;

/// <summary>The files have an unsupported format version or are of the wrong type. Nothing was changed.</summary>
public sealed class StorageFormatException(string message) : StorageException(message);
