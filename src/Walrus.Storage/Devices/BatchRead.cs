using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Walrus.Storage.Devices;

/// <summary>Submits many direct reads to the disk at once and waits for all of them, using Linux's <c>io_submit</c>.</summary>
internal static unsafe partial class BatchRead
{
    private const int MaxUnderWay = 64;
    private const int Interrupted = 4;

    // The C library has no functions for these calls, and their numbers depend on the processor.
    private static readonly Calls? Numbers = !OperatingSystem.IsLinux() ? null : RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => new Calls(Setup: 206, Destroy: 207, Submit: 209, GetEvents: 208),
        Architecture.Arm64 => new Calls(Setup: 0, Destroy: 1, Submit: 2, GetEvents: 4),
        _ => null,
    };

    // Destroying a context takes tens of milliseconds, so contexts are pooled.
    private static readonly ConcurrentStack<nint> IdleContexts = [];

    /// <summary>Reads ranges of whole pages into consecutive parts of native memory.</summary>
    /// <returns>The number of bytes read for each range, or null if a system call fails. No read is still pending on return.</returns>
    public static int[]? TryRun(SafeFileHandle direct, (long Offset, int Length)[] ranges, Span<byte> pages)
    {
        if (TakeContext() is not { } context)
            return null;

        int[] read = new int[ranges.Length];
        fixed (byte* target = pages)
        {
            Request[] requests = Describe((int)direct.DangerousGetHandle(), ranges, target);
            if (requests.Chunk(MaxUnderWay).All(batch => TryRun(context, batch, read)))
            {
                IdleContexts.Push(context);
                return read;
            }

            // Destroying the context waits for the reads that are still pending.
            _ = Call(Numbers!.Destroy, context, 0, 0, 0, 0);
            return null;
        }
    }

    private static nint? TakeContext()
    {
        if (IdleContexts.TryPop(out nint idle))
            return idle;
        nint created = 0;
        return Numbers is not null && Call(Numbers.Setup, MaxUnderWay, (nint)(&created), 0, 0, 0) == 0 ? created : null;
    }

    private static Request[] Describe(int file, (long Offset, int Length)[] ranges, byte* target)
    {
        var requests = new Request[ranges.Length];
        for (int i = 0; i < ranges.Length; target += ranges[i++].Length)
            requests[i] = new() { Index = i, File = file, Target = (nint)target, Length = ranges[i].Length, Offset = ranges[i].Offset };
        return requests;
    }

    private static bool TryRun(nint context, Request[] batch, int[] read)
    {
        Request** addresses = stackalloc Request*[batch.Length];
        Outcome* outcomes = stackalloc Outcome[batch.Length];
        fixed (Request* first = batch)
        {
            for (int i = 0; i < batch.Length; i++)
                addresses[i] = first + i;
            if (Call(Numbers!.Submit, context, batch.Length, (nint)addresses, 0, 0) != batch.Length)
                return false;
        }

        for (nint left = batch.Length, ended; left > 0; left -= Math.Max(ended, 0))
        {
            ended = Call(Numbers.GetEvents, context, left, left, (nint)outcomes, 0);
            if (ended < 0 && Marshal.GetLastPInvokeError() != Interrupted)
                return false;
            for (int i = 0; i < ended; i++)
                read[outcomes[i].Index] = (int)Math.Max(outcomes[i].Result, 0);
        }

        return true;
    }

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial nint Call(nint number, nint first, nint second, nint third, nint fourth, nint fifth);

    private sealed record Calls(int Setup, int Destroy, int Submit, int GetEvents);

    /// <summary>The system's <c>iocb</c>. With zeros in the other fields, it is a plain read.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 64)]
    private struct Request
    {
        [FieldOffset(0)]
        public long Index;

        [FieldOffset(20)]
        public int File;

        [FieldOffset(24)]
        public nint Target;

        [FieldOffset(32)]
        public long Length;

        [FieldOffset(40)]
        public long Offset;
    }

    /// <summary>The system's <c>io_event</c>.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 32)]
    private struct Outcome
    {
        [FieldOffset(0)]
        public long Index;

        [FieldOffset(16)]
        public long Result;
    }
}
