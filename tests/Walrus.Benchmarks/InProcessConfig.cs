using BenchmarkDotNet.Columns;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Diagnosers;
using BenchmarkDotNet.Exporters;
using BenchmarkDotNet.Jobs;
using BenchmarkDotNet.Loggers;
using BenchmarkDotNet.Toolchains.InProcess.Emit;
using Perfolizer.Horology;

namespace Walrus.Benchmarks;

/// <summary>
/// Runs benchmarks in the current process, so that its environment selects the instruction sets and nothing is built between rows. It also
/// reports the allocations of each row.
/// </summary>
public class InProcessConfig : ManualConfig
{
    /// <summary>Creates the configuration that all benchmarks use.</summary>
    public InProcessConfig()
    {
        // Use many short iterations. On a shared machine some of them run undisturbed, and the minimum reflects those.
        AddJob(Job.Default.WithToolchain(InProcessEmitToolchain.Instance)
            .WithIterationTime(TimeInterval.FromMilliseconds(10)).WithWarmupCount(20).WithIterationCount(100));
        AddColumn(TargetMethodColumn.Method, StatisticColumn.Min, StatisticColumn.Median, StatisticColumn.Mean);
        AddDiagnoser(MemoryDiagnoser.Default);
        AddLogger(ConsoleLogger.Default);
        AddExporter(MarkdownExporter.GitHub);
        AddColumnProvider(DefaultColumnProviders.Params, DefaultColumnProviders.Metrics);
    }
}
