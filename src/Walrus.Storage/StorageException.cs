namespace Walrus.Storage;

/// <summary>The base class for storage errors, such as a locked, damaged or full store, or an unknown format.</summary>
internal abstract class StorageException : Exception
{
    /// <summary>Creates the exception with a message.</summary>
    protected StorageException(string message) : base(message) { }

    /// <summary>Creates the exception with a message and its cause.</summary>
    protected StorageException(string message, Exception? inner) : base(message, inner) { }
}
