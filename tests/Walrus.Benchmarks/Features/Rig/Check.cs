using System.Runtime.CompilerServices;

namespace Walrus.Benchmarks.Features.Rig;

/// <summary>Checks the results of rows, because the time of a wrong result means nothing.</summary>
internal static class Check
{
    public static void That(bool isTrue, [CallerArgumentExpression(nameof(isTrue))] string condition = "")
    {
        if (!isTrue)
            throw new InvalidOperationException($"A row has a wrong result. This is false: {condition}");
    }

    public static void Same(byte[] expected, byte[] actual) => That(expected.SequenceEqual(actual));

    /// <summary>Compares the bytes as they arrive, and disposes the stream.</summary>
    public static async Task SameAsync(ReadOnlyMemory<byte> expected, Stream actual)
    {
        await using (actual)
        {
            byte[] buffer = new byte[Math.Min(expected.Length, 64 << 10)];
            for (; await actual.ReadAsync(buffer) is > 0 and var read; expected = expected[read..])
                That(expected.Span.StartsWith(buffer.AsSpan(0, read)));
            That(expected.IsEmpty);
        }
    }

    public static void SameFile(string expected, string actual) => Same(File.ReadAllBytes(expected), File.ReadAllBytes(actual));

    public static void SameFolder(string expected, string actual)
    {
        string[] names = List(expected);
        That(names.SequenceEqual(List(actual)));
        foreach (string name in names)
            SameFile(Path.Combine(expected, name), Path.Combine(actual, name));
    }

    /// <summary>Waits for a server's background work.</summary>
    public static async Task EventuallyAsync(Func<Task<bool>> isDone, [CallerArgumentExpression(nameof(isDone))] string condition = "")
    {
        using PeriodicTimer poll = new(TimeSpan.FromSeconds(1));
        for (int second = 0; !await isDone(); second++)
            That(second < 300 && await poll.WaitForNextTickAsync(), condition);
    }

    private static string[] List(string folder) =>
    [
        .. Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(folder, file))
            .Order(StringComparer.Ordinal),
    ];
}
