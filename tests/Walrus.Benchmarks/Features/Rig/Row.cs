namespace Walrus.Benchmarks.Features.Rig;

/// <summary>What one call cost at one size.</summary>
/// <param name="Cpu">The CPU time of all clients and servers.</param>
internal sealed record Measurement(string Name, TimeSpan Wall, TimeSpan Cpu)
{
    public Measurement? Baseline { get; init; }

    /// <summary>Whether the call has the same job at every size, as when it reads one file out of many.</summary>
    public bool HasFixedJob { get; init; }

    /// <summary>Combines the baselines of a job that has two steps.</summary>
    public static Measurement operator +(Measurement first, Measurement second) =>
        new($"{first.Name} + {second.Name}", first.Wall + second.Wall, first.Cpu + second.Cpu);
}

/// <summary>A line of the table, which applies the two rules to the CPU times.</summary>
internal sealed record Row(Measurement Small, Measurement Large, Measurement Largest)
{
    public const string Header = """
        | row | small, ms | large, ms | ten times larger, ms | its elapsed ms | growth | ratio to the baseline | breaks |
        |---|--:|--:|--:|--:|--:|---|---|
        """;

    // The limits of growth leave room for the noise of a shared machine.
    private const double MaxGrowth = 15, MaxFixedGrowth = 2, MaxRatio = 3;

    // Linux counts CPU time in steps of 10 ms, so a shorter time has no meaningful quotient.
    private static readonly TimeSpan Resolution = TimeSpan.FromMilliseconds(30);

    private double Growth => Divide(Largest, Large);

    private double? Ratio => Largest.Baseline is { } baseline ? Divide(Largest, baseline) : null;

    public override string ToString()
    {
        string?[] broken = [Growth > (Largest.HasFixedJob ? MaxFixedGrowth : MaxGrowth) ? "**growth**" : null,
            Ratio >= MaxRatio ? "**baseline**" : null];
        string[] cells =
        [
            Small.Name, .. new[] { Small.Cpu, Large.Cpu, Largest.Cpu, Largest.Wall }.Select(static time => $"{time.TotalMilliseconds:N0}"),
            $"{Growth:F1} of {(Largest.HasFixedJob ? 1 : 10)}", Ratio is null ? "" : $"{Ratio:F1} × {Largest.Baseline!.Name}",
            string.Join(", ", broken.OfType<string>()),
        ];
        return $"| {string.Join(" | ", cells)} |";
    }

    private static double Divide(Measurement dividend, Measurement divisor) =>
        dividend.Cpu / (divisor.Cpu > Resolution ? divisor.Cpu : Resolution);
}
