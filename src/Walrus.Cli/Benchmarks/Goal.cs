namespace Walrus.Cli.Benchmarks;

/// <summary>A measurement with its required value and its target value.</summary>
/// <param name="Row">The name of the measurement, with its unit.</param>
/// <param name="Floor">The required value.</param>
/// <param name="Aim">The target value. It is below the required value if lower values are better, and above it otherwise.</param>
internal sealed record Goal(string Row, double Value, double Floor, double Aim)
{
    /// <summary>The level that the measurement reached: <c>aim</c>, <c>floor</c> or <c>missed</c>.</summary>
    public string Reached => Meets(Aim) ? "aim" : Meets(Floor) ? "floor" : "missed";

    private bool Meets(double limit) => Aim < Floor ? Value <= limit : Value >= limit;
}
