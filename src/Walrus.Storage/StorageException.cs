namespace Walrus.Storage;

/// <summary>Base of every error that a place where bytes rest can report: locked, damaged, full, unknown format.</summary>
public abstract class StorageException : Exception
{
    /// <summary>Creates the exception with a message.</summary>
    protected StorageException(string message) : base(message) { }

    /// <summary>Creates the exception with a message and its cause.</summary>
    protected StorageException(string message, Exception? inner) : base(message, inner) { }
}
