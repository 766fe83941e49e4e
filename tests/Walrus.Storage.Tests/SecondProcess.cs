using System.Diagnostics;
using System.Globalization;
using Walrus.Storage.Journals;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Storage.Tests.Slivers;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests;

/// <summary>A second instance of this program, which holds a journal and a sliver store open, or writes, until it is killed.</summary>
internal sealed class SecondProcess : IAsyncDisposable
{
    private const string FolderVariable = "WALRUS_STORAGE_TESTS_HOLD";
    private const string WritingVariable = "WALRUS_STORAGE_TESTS_WRITE";
    private const string KillingVariable = "WALRUS_STORAGE_TESTS_KILL";
    private const string FillingVariable = "WALRUS_STORAGE_TESTS_FILL";
    private const string ExitingVariable = "WALRUS_STORAGE_TESTS_EXIT";
    private const string ScrubbingVariable = "WALRUS_STORAGE_TESTS_SCRUB";
    private const string SegmentsVariable = "WALRUS_STORAGE_TESTS_SEGMENTS";

    private readonly Process _process;

    private SecondProcess(Process process) => _process = process;

    public static string JournalOf(string folder) => Path.Combine(folder, "journal");

    public static string StoreOf(string folder) => Path.Combine(folder, "store");

    /// <summary>Starts the process, and returns once it holds both the journal and the store.</summary>
    public static async Task<SecondProcess> StartAsync(string folder, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(Environment.ProcessPath!) { RedirectStandardInput = true, RedirectStandardOutput = true };
        start.Environment[FolderVariable] = folder;
        Process process = Process.Start(start)!;
        string? line = await process.StandardOutput.ReadLineAsync(cancellationToken);
        Assert.Equal("holding", line);
        return new SecondProcess(process);
    }

    /// <summary>
    /// Starts a process that puts, deletes and flushes in a loop, beginning at the given round. It prints each round's number after the
    /// flush.
    /// </summary>
    public static SecondProcess StartWriting(string folder, int seed)
    {
        var start = new ProcessStartInfo(Environment.ProcessPath!) { RedirectStandardOutput = true };
        start.Environment[FolderVariable] = folder;
        start.Environment[WritingVariable] = $"{seed}";
        return new SecondProcess(Process.Start(start)!);
    }

    /// <summary>Starts a process that fills a journal and a store up to a file size limit in KiB, and then reads them back.</summary>
    public static SecondProcess StartFilling(string folder, int kilobytes)
    {
        // SIGXFSZ would terminate the process. With the signal ignored, the write fails as on a full disk.
        string[] limited = ["-c", $"trap '' XFSZ; ulimit -f {kilobytes * 2}; exec \"$0\"", Environment.ProcessPath!];
        var start = new ProcessStartInfo("/bin/sh", limited) { RedirectStandardOutput = true };
        start.Environment[FolderVariable] = folder;
        start.Environment[FillingVariable] = "1";
        // With W^X enabled, compiled code is kept in a memory-backed file, which the size limit would also restrict.
        start.Environment["DOTNET_EnableWriteXorExecute"] = "0";
        return new SecondProcess(Process.Start(start)!);
    }

    /// <summary>
    /// Runs a process that writes until it kills itself at the given point without any cleanup, and returns its output lines.
    /// </summary>
    public static async Task<string[]> RunUntilKilledAsync(string folder, KillPoint point, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(Environment.ProcessPath!) { RedirectStandardOutput = true };
        start.Environment[FolderVariable] = folder;
        start.Environment[KillingVariable] = point.ToString();
        using Process process = Process.Start(start)!;
        string said = await process.StandardOutput.ReadToEndAsync(cancellationToken);
        await process.WaitForExitAsync(cancellationToken);
        int killed = OperatingSystem.IsWindows() ? -1 : 128 + 9;
        Assert.True(process.ExitCode == killed, $"{point} was not reached: the process ended with {process.ExitCode}.");
        return said.Split(Environment.NewLine)[..^1];
    }

    /// <summary>Starts a <see cref="ScrubbingProcess"/>.</summary>
    public static SecondProcess StartScrubbing(string folder)
    {
        var start = new ProcessStartInfo(Environment.ProcessPath!) { RedirectStandardInput = true, RedirectStandardOutput = true };
        start.Environment[FolderVariable] = folder;
        start.Environment[ScrubbingVariable] = "1";
        return new SecondProcess(Process.Start(start)!);
    }

    /// <summary>Starts a process that uses more segments than it may have open files.</summary>
    public static SecondProcess StartWithFewFiles(string folder, int stores, int segments, int openFiles)
    {
        string[] limited = ["-c", $"ulimit -n {openFiles} && exec \"$0\"", Environment.ProcessPath!];
        var start = new ProcessStartInfo("/bin/sh", limited) { RedirectStandardOutput = true };
        start.Environment[FolderVariable] = folder;
        start.Environment[SegmentsVariable] = $"{stores} {segments}";
        return new SecondProcess(Process.Start(start)!);
    }

    /// <summary>Runs a process that exits while its stores are busy, and returns its exit code.</summary>
    public static async Task<int> RunExitingAsync(string folder, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(Environment.ProcessPath!);
        start.Environment[FolderVariable] = folder;
        start.Environment[ExitingVariable] = "1";
        return (await Process.RunAsync(start, cancellationToken)).ExitCode;
    }

    /// <summary>Reads the next line of output, or returns null if the process has exited.</summary>
    public async Task<string?> ReadAsync(CancellationToken cancellationToken) =>
        await _process.StandardOutput.ReadLineAsync(cancellationToken);

    /// <summary>Kills the process immediately, and returns its remaining output lines.</summary>
    public async Task<string[]> KillAsync(CancellationToken cancellationToken)
    {
        _process.Kill();
        string rest = await _process.StandardOutput.ReadToEndAsync(cancellationToken);
        // The last line may be incomplete.
        return rest.Split(Environment.NewLine)[..^1];
    }

    /// <summary>Makes the other process append one record and flush one sliver, and returns once both are durable.</summary>
    public async Task AppendAsync(string text, CancellationToken cancellationToken)
    {
        await _process.StandardInput.WriteLineAsync(text.AsMemory(), cancellationToken);
        await _process.StandardInput.FlushAsync(cancellationToken);
        Assert.Equal("durable", await _process.StandardOutput.ReadLineAsync(cancellationToken));
    }

    /// <summary>Kills the process.</summary>
    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    /// <summary>Starts the second process's workload instead of the tests. Returns null in the main test process.</summary>
    public static Task? HoldWhenAsked()
    {
        if (Environment.GetEnvironmentVariable(FolderVariable) is not { } folder)
            return null;
        if (Environment.GetEnvironmentVariable(FillingVariable) is not null)
            return FullDiskWriter.RunAsync(folder);
        if (Environment.GetEnvironmentVariable(ExitingVariable) is not null)
            return ExitTests.ExitWhileBusyAsync(folder);
        if (Environment.GetEnvironmentVariable(ScrubbingVariable) is not null)
            return ScrubbingProcess.RunAsync(folder);
        if (Environment.GetEnvironmentVariable(SegmentsVariable)?.Split(' ') is [string stores, string segments])
            return ManySegmentsTests.UseAsync(folder, Parse(stores), Parse(segments));
        if (Environment.GetEnvironmentVariable(KillingVariable) is { } point)
            return KillPointWriter.RunAsync(folder, KillPoint.Parse(point));
        return Environment.GetEnvironmentVariable(WritingVariable) is { } seed
            ? EmbeddedStoreWriter.RunAsync(StoreOf(folder), Parse(seed))
            : HoldAsync(folder);

        static int Parse(string number) => int.Parse(number, CultureInfo.InvariantCulture);
    }

    private static async Task HoldAsync(string folder)
    {
        await using var journal = new LocalLedgerJournal(JournalOf(folder));
        await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(StoreOf(folder));
        long head = await journal.AcquireWriterAsync();
        Console.WriteLine("holding");
        while (await Console.In.ReadLineAsync() is { } text)
        {
            head = await journal.AppendAsync(head, [Bytes.Of(text)]);
            await store.PutSliverAsync(Bytes.Key((byte)head), Bytes.Of(text));
            await store.FlushAsync();
            Console.WriteLine("durable");
        }
    }
}
