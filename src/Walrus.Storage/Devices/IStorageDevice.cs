namespace Walrus.Storage.Devices;

/// <summary>
/// Abstracts the disk under a journal or sliver store as a flat set of named files, so that tests can inject faults
/// (a simulated device) and simulate crashes (<see cref="MemoryDevice"/>). Errors are thrown as <see cref="IOException"/> or
/// <see cref="UnauthorizedAccessException"/>, as the operating system reports them.
/// </summary>
internal interface IStorageDevice
{
    /// <summary>The location of the device, for use in messages.</summary>
    string Location { get; }

    /// <summary>Lists the names of all files, in ordinal order.</summary>
    IReadOnlyList<string> List();

    /// <summary>
    /// Creates an empty file for reading and writing. The file must not already exist. Its name is durable after <see cref="SyncNames"/>.
    /// </summary>
    IStorageFile Create(string name);

    /// <summary>Opens an existing file.</summary>
    /// <exception cref="FileNotFoundException">The file does not exist.</exception>
    IStorageFile Open(string name, FileAccess access);

    /// <summary>Deletes a file if it exists. Open handles can still read it.</summary>
    void Delete(string name);

    /// <summary>
    /// Atomically renames a file, replacing any file with the new name. The change is durable after <see cref="SyncNames"/>.
    /// </summary>
    /// <exception cref="FileNotFoundException">The file does not exist.</exception>
    void Rename(string name, string newName);

    /// <summary>Syncs the folder, which makes file creations, renames and deletions durable.</summary>
    void SyncNames();

    /// <summary>Takes the named exclusive lock until the result is disposed. It excludes other handles and other processes.</summary>
    /// <exception cref="DeviceLockedException">Another process or handle holds the lock.</exception>
    IDisposable Lock(string name);
}
