using System.Runtime.InteropServices;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Hosting.Process;

/// <summary>
/// Keeps glibc's heap close to the size that is in use. RocksDB fills its caches from every thread, and glibc keeps freed memory in up to
/// eight arenas per core. Without this job, the arenas grow to several times the size of the caches.
/// </summary>
internal sealed class NativeHeap : IJob
{
    private const int ArenaMaxOption = -8, MaxArenas = 4;

    public static bool IsGlibc =>
        OperatingSystem.IsLinux() && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "malloc_trim", out _);

    public JobOptions Options { get; } = new("heap_trim") { NeedsLedger = false };

    public TimeSpan Period => TimeSpan.FromSeconds(20);

    /// <summary>Limits the number of arenas, unless the operator has set a limit. Call this before the process has many threads.</summary>
    public static void LimitArenas()
    {
        if (IsGlibc && Environment.GetEnvironmentVariable("MALLOC_ARENA_MAX") is null)
            SetOption(ArenaMaxOption, MaxArenas);
    }

    public Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        Trim(padding: 0);
        return Task.FromResult(StepResult.Done);
    }

    [DllImport("libc", EntryPoint = "mallopt")]
    private static extern void SetOption(int option, int value);

    [DllImport("libc", EntryPoint = "malloc_trim")]
    private static extern void Trim(nuint padding);
}
