namespace Walrus.Storage.Spooling;

/// <summary>Thrown when there is no space to buffer a request body, because the spool or the disk is full.</summary>
/// <param name="message">A message that says which resource is full.</param>
/// <param name="isDiskFull">Whether the disk is full. Otherwise, space becomes available when other bodies are released.</param>
internal sealed class SpoolFullException(string message, bool isDiskFull) : IOException(message)
{
    /// <summary>Whether the disk is full. Otherwise, space becomes available when other bodies are released.</summary>
    public bool IsDiskFull { get; } = isDiskFull;
}
