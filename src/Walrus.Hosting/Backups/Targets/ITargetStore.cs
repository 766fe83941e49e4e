using Walrus.Core.Encoding;

namespace Walrus.Hosting.Backups.Targets;

/// <summary>Fills a buffer with the next bytes of a file.</summary>
internal delegate ValueTask FillBuffer(Memory<byte> buffer);

/// <summary>Thrown when the target answers, but one of its files is missing, unreadable or not what was written.</summary>
internal sealed class DamagedFileException(string message, Exception? cause = null) : Exception(message, cause);

/// <summary>
/// The folder or bucket that has the files of a <see cref="BackupTarget"/>. Names have slashes. Every method throws a
/// <see cref="BackupException"/> if the store is full, refuses or cannot be reached.
/// </summary>
internal interface ITargetStore : IDisposable
{
    /// <summary>The folder's full path or the bucket's URL, for messages.</summary>
    string Place { get; }

    /// <summary>Lists the names that start with a prefix, in any order.</summary>
    IAsyncEnumerable<string> ListAsync(string prefix, CancellationToken cancellationToken);

    /// <summary>Calls <paramref name="read"/> with a file's length and bytes, and again after a broken connection.</summary>
    /// <returns>The result of that call, or null if there is no such file.</returns>
    /// <exception cref="DamagedFileException">The store cannot deliver this file.</exception>
    Task<T?> ReadAsync<T>(string name, Func<long, FillBuffer, Task<T>> read, CancellationToken cancellationToken) where T : class;

    /// <summary>Must precede <see cref="AddAsync"/>. It also removes the partial files of killed writers.</summary>
    Task PrepareAsync(CancellationToken cancellationToken);

    /// <summary>Adds a file, which appears either whole or not at all. Returns false, and changes nothing, if the name is taken.</summary>
    Task<bool> AddAsync(string name, IBlobSource content, CancellationToken cancellationToken);

    /// <summary>Deletes a file, if it exists.</summary>
    Task DeleteAsync(string name, CancellationToken cancellationToken);

    /// <summary>Makes all additions and deletions durable, including those of a killed process.</summary>
    void Sync();
}
