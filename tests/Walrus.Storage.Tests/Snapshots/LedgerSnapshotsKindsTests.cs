using Walrus.Storage.Devices;
using Walrus.Storage.Snapshots;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Snapshots;

public sealed class MemoryLedgerSnapshotsTests : LedgerSnapshotsConformance
{
    private protected override ILedgerSnapshots Store { get; } = new MemoryLedgerSnapshots();
}

public sealed class LocalLedgerSnapshotsInMemoryTests : LedgerSnapshotsConformance
{
    private protected override ILedgerSnapshots Store { get; } = new LocalLedgerSnapshots(new MemoryDevice());
}

public sealed class LocalLedgerSnapshotsTests : LedgerSnapshotsConformance, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public LocalLedgerSnapshotsTests() => Store = new LocalLedgerSnapshots(Path.Combine(_folder.Path, "snapshots"));

    private protected override ILedgerSnapshots Store { get; }

    public void Dispose() => _folder.Dispose();
}
