using System.Collections.Concurrent;
using System.Reflection;
using Xunit.v3;

namespace Walrus.Support;

/// <summary>Collects the output of the servers that this test process starts. The relevant lines are shown when a test fails.</summary>
internal static class ServerLog
{
    private const int LinesKept = 5_000, LinesShown = 200;

    private static readonly ConcurrentQueue<Line> Lines = new();
    private static int s_servers;

    /// <summary>Registers a server, and returns a callback that records its output lines.</summary>
    public static Action<string> Open()
    {
        string server = $"server {Interlocked.Increment(ref s_servers)}";
        string? owner = TestContext.Current.TestClass?.UniqueID;
        return text =>
        {
            Lines.Enqueue(new Line(TimeProvider.System.GetUtcNow(), owner, $"{server}: {text}"));
            if (Lines.Count > LinesKept)
                Lines.TryDequeue(out _);
        };
    }

    /// <summary>Returns the latest lines from the servers that a test class started and from the servers that all classes share.</summary>
    public static IEnumerable<string> Of(string testClass, DateTimeOffset since) => Lines
        .Where(line => line.Time >= since && (line.Owner is null || line.Owner == testClass))
        .TakeLast(LinesShown)
        .Select(static line => $"{line.Time:HH:mm:ss.fff} {line.Text}");

    private sealed record Line(DateTimeOffset Time, string? Owner, string Text);
}

/// <summary>Adds the <see cref="ServerLog"/> to the output of each test. Every test project has this attribute.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class ServerLogAttribute : BeforeAfterTestAttribute
{
    private static readonly ConcurrentDictionary<string, DateTimeOffset> Starts = new();

    public override void Before(MethodInfo methodUnderTest, IXunitTest test) => Starts[test.UniqueID] = TimeProvider.System.GetUtcNow();

    public override void After(MethodInfo methodUnderTest, IXunitTest test)
    {
        Starts.TryRemove(test.UniqueID, out DateTimeOffset start);
        foreach (string line in ServerLog.Of(test.TestCase.TestClass.UniqueID, start))
            TestContext.Current.TestOutputHelper?.WriteLine(line);
    }
}
