using System.Diagnostics;
using Walrus.Cli.Output;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Merkle;
using Walrus.Core.Parameters;

namespace Walrus.Cli.Benchmarks;

/// <summary>Runs a benchmark: warms up, measures the operation, and compares its cost with the theoretical minimum.</summary>
internal sealed class BenchRun(BenchPlan plan)
{
    // This gives the runtime enough time to recompile the hot methods with optimizations.
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(1);

    private readonly EncodingOptions _options = new() { MaxDegreeOfParallelism = plan.Threads };

    /// <summary>Runs the benchmark and returns the report. Scripts depend on the report's first fields.</summary>
    public FieldReport ToReport()
    {
        Action operation = Operations.Prepare(plan, _options);
        Sample first = Sample.Of(operation);
        Sample[] samples = Measure(operation);
        Sample median = Sample.Median(samples);
        FieldReport report = new FieldReport()
            .Add("operation", plan.Operation)
            .Add("n_shards", plan.Parameters.Shards)
            .Add("size", plan.Size)
            .Add("threads", plan.Threads)
            .Add("repeat", plan.Repeat)
            .Add("median_ms", median.Wall.TotalMilliseconds)
            .Add("cpu_ms", median.Cpu.TotalMilliseconds)
            .Add("bytes_per_second", (long)(plan.Size / median.Wall.TotalSeconds))
            .Add("allocated_bytes", median.AllocatedBytes)
            .Add("peak_rss_bytes", PeakRss())
            .Add("least_cpu_ms", samples.Min(sample => sample.Cpu).TotalMilliseconds)
            .Add("first_ms", first.Wall.TotalMilliseconds)
            .Add("first_cpu_ms", first.Cpu.TotalMilliseconds);
        if (plan.Operation != Operations.Decode)
            AddLimits(report, samples.Min(sample => sample.Cpu));
        return report;
    }

    private Sample[] Measure(Action operation)
    {
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < WarmUp;)
            operation();
        return [.. Enumerable.Range(0, plan.Repeat).Select(_ => Sample.Of(operation))];
    }

    // Reports how close the hashing speed is to the processor's limit. Hashing time is the CPU time minus the erasure coding time, so it
    // includes moving the data to the hasher.
    private void AddLimits(FieldReport report, TimeSpan cpu)
    {
        int symbolSize = plan.Parameters.SymbolSize(plan.Size);
        long compressions = EncodingCost.Compressions(plan.Parameters, symbolSize);
        TimeSpan code = Measure(Operations.PrepareCode(plan, _options)).Min(sample => sample.Cpu);
        double codeBytesPerSecond = EncodingCost.CodedBytesOfSlivers(plan.Parameters, symbolSize) / code.TotalSeconds;
        double codeSeconds = EncodingCost.CodedBytes(plan.Parameters, symbolSize) / codeBytesPerSecond;
        double limit = HashSpeed.NanosecondsPerCompression();
        report
            .Add("compressions", compressions)
            .Add("ns_per_compression", (cpu.TotalSeconds - codeSeconds) * 1e9 / compressions)
            .Add("ns_per_compression_limit", limit)
            .Add("code_bytes_per_second", (long)codeBytesPerSecond)
            // Cap the value at 100%, because small blobs use cached digests and can therefore beat the limit.
            .Add("percent_of_limit", Math.Min(100, 100 * limit * compressions / cpu.TotalNanoseconds));
    }

    private static long PeakRss()
    {
        using Process process = Process.GetCurrentProcess();
        return process.PeakWorkingSet64;
    }
}

/// <summary>Measures the speed of the BLAKE2b compression function on this processor when the data is already in the cache.</summary>
internal static class HashSpeed
{
    private const int Symbols = 16;
    private const int SymbolSize = 1023;
    private const int RoundsPerSample = 500;
    private const int Samples = 20;

    /// <summary>Returns the CPU time for one BLAKE2b compression in nanoseconds, as the best of several single-threaded samples.</summary>
    public static double NanosecondsPerCompression()
    {
        byte[] symbols = new byte[Symbols * SymbolSize];
        // Use random data, because identical leaves would be hashed only once.
        new Random(1).NextBytes(symbols);
        byte[] digests = new byte[Symbols * Bytes32.Length];
        double best = double.MaxValue;
        for (int i = 0; i < Samples; i++)
            best = Math.Min(best, Sample.Of(() => Hash(symbols, digests)).Cpu.TotalNanoseconds);
        return best / (RoundsPerSample * Symbols * EncodingCost.Blocks(SymbolSize));
    }

    private static void Hash(byte[] symbols, byte[] digests)
    {
        for (int i = 0; i < RoundsPerSample; i++)
            MerkleHasher.HashLeaves(symbols, SymbolSize, SymbolSize, Symbols, digests);
    }
}

/// <summary>The work that the protocol requires of any encoder (data plane 3, 5).</summary>
internal static class EncodingCost
{
    private const int BlockSize = 128;

    /// <summary>
    /// Counts the BLAKE2b compressions for all n² symbols, and for the inner nodes of the trees over the 2n slivers and over the pairs. The
    /// count includes digests that an encoder could look up instead of computing.
    /// </summary>
    public static long Compressions(RedStuffParameters parameters, int symbolSize)
    {
        long n = parameters.Shards;
        long inner = InnerNodes(parameters.Shards);
        return n * n * Blocks(symbolSize) + 2 * n * inner + n + inner;
    }

    /// <summary>Returns the bytes of erasure code input needed to produce the whole expanded matrix: all rows, then all columns.</summary>
    public static long CodedBytes(RedStuffParameters parameters, int symbolSize) =>
        ((long)parameters.SourceSymbols + (long)parameters.Shards * parameters.PrimarySymbols) * symbolSize;

    /// <summary>Returns the bytes of erasure code input needed to produce only the slivers, without extending the parity columns.</summary>
    public static long CodedBytesOfSlivers(RedStuffParameters parameters, int symbolSize) => 2L * parameters.SourceSymbols * symbolSize;

    /// <summary>Returns the number of compressions for one leaf, which consists of a zero byte and the symbol.</summary>
    public static int Blocks(int symbolSize) => (symbolSize + BlockSize) / BlockSize;

    private static long InnerNodes(int leaves)
    {
        long nodes = 0;
        for (int level = leaves; level > 1; level = (level + 1) / 2)
            nodes += (level + 1) / 2;
        return nodes;
    }
}
