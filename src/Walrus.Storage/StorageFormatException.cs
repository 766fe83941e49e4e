namespace Walrus.Storage;

/// <summary>The files have an unsupported format version or are of the wrong type. Nothing was changed.</summary>
internal sealed class StorageFormatException(string message) : StorageException(message);
