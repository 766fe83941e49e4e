using System.Globalization;
using Walrus.Benchmarks.S3;

namespace Walrus.Benchmarks.Features.Rig;

/// <summary>
/// Measures this process with all that it has started. Unlike <see cref="CpuMeter"/>, it follows the children of every thread, so it also
/// counts a server that starts or ends during the work.
/// </summary>
internal static class FamilyMeter
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    /// <summary>Measures the elapsed time of some work, and the CPU time until all processes are idle again.</summary>
    public static async Task<Measurement> MeasureAsync(string name, Func<Task> work)
    {
        TimeSpan before = await ReadWhenIdleAsync();
        TimeSpan wall = await S3UnderTest.TimeAsync(work);
        return new Measurement(name, wall, await ReadWhenIdleAsync() - before);
    }

    private static async Task<TimeSpan> ReadWhenIdleAsync()
    {
        TimeSpan time = Read();
        using PeriodicTimer poll = new(10 * Tick);
        for (int step = 0; step < 30 && await poll.WaitForNextTickAsync(); step++)
        {
            (TimeSpan last, time) = (time, Read());
            if (time - last <= Tick)
                break;
        }

        return time;
    }

    private static TimeSpan Read()
    {
        while (true)
        {
            try
            {
                string[] children = [.. Directory.GetDirectories("/proc/self/task").SelectMany(ReadChildren)];
                return Tick * children.Select(int.Parse).Append(Environment.ProcessId).Sum(ReadTicks);
            }
            catch (IOException)
            {
                // A thread or a child has just ended, so the sum would be wrong.
            }
        }
    }

    private static string[] ReadChildren(string thread) =>
        File.ReadAllText(Path.Combine(thread, "children")).Split(' ', StringSplitOptions.RemoveEmptyEntries);

    // These are the user and system times of the process, and those of its children that have ended.
    private static long ReadTicks(int process) =>
        CpuMeter.ReadStatus(process)[11..15].Sum(static field => long.Parse(field, CultureInfo.InvariantCulture));
}
