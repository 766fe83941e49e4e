namespace Walrus.Support;

/// <summary>Reports timings. They depend on the machine and its load, so tests do not assert on them.</summary>
internal static class Timing
{
    /// <summary>Writes a line that <c>./test campaign</c> prints after the suite.</summary>
    public static void Report(string what, TimeSpan measured, TimeSpan target) =>
        Report(what, $"{Format(measured)}, target {Format(target)}", isMissed: measured > target);

    /// <summary>Reports a figure that is computed from times, such as a ratio.</summary>
    public static void Report(string what, double measured, double target) =>
        Report(what, $"{measured:0.00}, target {target:0.##}", isMissed: measured > target);

    private static void Report(string what, string figures, bool isMissed) =>
        TestContext.Current.TestOutputHelper!.WriteLine($"Timing: {what}: {figures}{(isMissed ? " (missed)" : "")}");

    private static string Format(TimeSpan time) =>
        time.TotalSeconds < 1 ? $"{time.TotalMilliseconds:0.#} ms" : $"{time.TotalSeconds:0.#} s";
}
