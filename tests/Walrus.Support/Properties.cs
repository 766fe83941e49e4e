using System.Globalization;
using CsCheck;

namespace Walrus.Support;

/// <summary>The seed for all random values in a test run. It is fixed in the gate, and the "seeds" suite chooses a new one.</summary>
internal static class TestSeed
{
    public const string Variable = "WALRUS_TEST_SEED";

    public static int Value { get; } = int.Parse(Environment.GetEnvironmentVariable(Variable) ?? "1", CultureInfo.InvariantCulture);
}

/// <summary>
/// Checks a property against generated values. Unlike with CsCheck's <c>Sample</c>, the values depend only on <see cref="TestSeed"/>.
/// </summary>
internal static class Properties
{
    private const long DefaultIterations = 100;

    public static void ForAll<T>(this Gen<T> values, Action<T> assert, long iter = DefaultIterations, Func<T, string>? print = null)
    {
        try
        {
            new Seeded<T>(values).Sample(assert, iter: iter, threads: 1, print: print);
        }
        catch (CsCheckException exception)
        {
            throw WithOurSeed(exception);
        }
    }

    public static void ForAll<T1, T2>(this Gen<(T1, T2)> values, Action<T1, T2> assert, long iter = DefaultIterations) =>
        values.ForAll(value => assert(value.Item1, value.Item2), iter);

    public static void ForAll<T1, T2, T3>(this Gen<(T1, T2, T3)> values, Action<T1, T2, T3> assert, long iter = DefaultIterations) =>
        values.ForAll(value => assert(value.Item1, value.Item2, value.Item3), iter);

    public static void ForAll<T1, T2, T3, T4>(
        this Gen<(T1, T2, T3, T4)> values, Action<T1, T2, T3, T4> assert, long iter = DefaultIterations) =>
        values.ForAll(value => assert(value.Item1, value.Item2, value.Item3, value.Item4), iter);

    public static void ForAll<T1, T2, T3, T4, T5>(
        this Gen<(T1, T2, T3, T4, T5)> values, Action<T1, T2, T3, T4, T5> assert, long iter = DefaultIterations) =>
        values.ForAll(value => assert(value.Item1, value.Item2, value.Item3, value.Item4, value.Item5), iter);

    public static async Task ForAllAsync<T>(this Gen<T> values, Func<T, Task> assert, long iter = DefaultIterations)
    {
        try
        {
            await new Seeded<T>(values).SampleAsync(assert, iter: iter, threads: 1);
        }
        catch (CsCheckException exception)
        {
            throw WithOurSeed(exception);
        }
    }

    /// <summary>
    /// Replaces the first line of CsCheck's message, which shows an unused seed. The rest describes the smallest failing value.
    /// </summary>
    private static Xunit.Sdk.XunitException WithOurSeed(CsCheckException failure)
    {
        string smallest = failure.Message.Split('\n', 2)[^1];
        return new($"The property fails with {TestSeed.Variable}={TestSeed.Value}, for:\n{smallest}", failure.InnerException);
    }

    private sealed class Seeded<T>(Gen<T> values) : Gen<T>
    {
        private readonly PCG _random = new(stream: 1, (ulong)TestSeed.Value * 0x9E3779B97F4A7C15);

        public override T Generate(PCG pcg, Size? min, out Size size) => values.Generate(_random, min, out size);
    }
}
