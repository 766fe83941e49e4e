using System.Diagnostics;
using Walrus.Storage.Journals;

namespace Walrus.Storage.Tests.Devices;

/// <summary>Checks that a lock error names the process that holds the lock, because a frozen process keeps its file locks.</summary>
public sealed class LockHolderTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("walrus-lock-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    [Needs(Tool.Shell)]
    public async Task The_lock_error_names_the_holder_and_reports_whether_it_is_frozen()
    {
        string file = Path.Combine(_folder, "lock");
        ProcessStartInfo start =
            new("flock", ["--close", file, "sh", "-c", "echo locked; exec sleep 60"]) { RedirectStandardOutput = true };
        using Process holder = Process.Start(start)!;
        try
        {
            Assert.Equal("locked", await holder.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken));
            await using LocalLedgerJournal journal = new(_folder);
            JournalLockedException busy = await Assert.ThrowsAsync<JournalLockedException>(async () => await journal.AcquireWriterAsync());
            Assert.Contains($"process {holder.Id};", busy.Message, StringComparison.Ordinal);
            Assert.False(busy.IsHolderFrozen);
            Posix.SetFrozen(holder.Id, isFrozen: true);
            JournalLockedException frozen =
                await Assert.ThrowsAsync<JournalLockedException>(async () => await journal.AcquireWriterAsync());
            Assert.Contains($"process {holder.Id}, which is frozen", frozen.Message, StringComparison.Ordinal);
            Assert.True(frozen.IsHolderFrozen);
        }
        finally
        {
            holder.Kill(entireProcessTree: true);
        }
    }
}
