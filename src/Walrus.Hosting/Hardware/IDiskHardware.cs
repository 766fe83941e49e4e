using Walrus.Storage.Devices;

namespace Walrus.Hosting.Hardware;

/// <summary>Provides access to the disks of <c>--disks</c>. Any call may block for as long as its disk hangs.</summary>
internal interface IDiskHardware
{
    /// <summary>How long a call may take before its disk counts as hung.</summary>
    TimeSpan HangTimeout { get; }

    /// <summary>Opens the files of a folder, and creates the folder if it does not exist.</summary>
    IStorageDevice Open(string folder);

    /// <summary>Opens the folder of the ledger's journal, which is not one of the monitored disks.</summary>
    IStorageDevice OpenJournal(string folder) => new LocalDevice(folder);

    /// <summary>Finds the file system that holds a folder. The folder need not exist.</summary>
    Mount FindMount(string folder);

    /// <summary>Finds the device under a file system. Returns null if it is unknown.</summary>
    BlockDevice? FindDevice(Mount mount) => BlockDevice.Find(mount);

    DiskSpace Measure(string folder);

    /// <summary>Checks that the files of an open store are still there and readable. It does not wake a disk that has spun down.</summary>
    /// <exception cref="IOException">The files are gone or unreadable.</exception>
    void Probe(string store);
}
