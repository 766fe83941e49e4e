using Walrus.Core.Parameters;

namespace Walrus.Cli.Benchmarks;

/// <summary>The parameters of a benchmark.</summary>
/// <param name="Operation">The operation's name on the command line.</param>
/// <param name="Size">The size of the blob in bytes.</param>
/// <param name="Threads">The number of concurrent threads.</param>
/// <param name="Repeat">The number of measured runs.</param>
internal sealed record BenchPlan(string Operation, RedStuffParameters Parameters, long Size, int Threads, int Repeat);
