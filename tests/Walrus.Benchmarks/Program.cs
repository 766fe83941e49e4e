using BenchmarkDotNet.Running;
using Walrus.Benchmarks;
using Walrus.Benchmarks.Aged;
using Walrus.Benchmarks.Challenges;
using Walrus.Benchmarks.Encoding;
using Walrus.Benchmarks.Features;
using Walrus.Benchmarks.Ledger;
using Walrus.Benchmarks.Network;
using Walrus.Benchmarks.S3;
using Walrus.Benchmarks.Storage;

// Benchmarks of whole components have their own commands.
if (args is ["ledger", ..])
    return await LedgerBenchmark.RunAsync(args[1..]);
if (args is ["store", ..])
    return await StoreThroughput.RunAsync(args[1..]);
if (args is ["compact"])
    return CompactCosts.Run();
if (args is ["space"])
    return await StoreSpace.RunAsync();
if (args is ["challenge", ..])
    return await ChallengeCosts.RunAsync(args[1..]);
if (args is ["network", ..])
    return await NetworkBenchmark.RunAsync(args[1..]);
if (args is ["tls", ..])
    return await TlsCost.RunAsync(args[1..]);
if (args is ["s3", ..])
    return await S3Benchmark.RunAsync(args[1..]);
if (args is ["aged", ..])
    return await AgedBenchmark.RunAsync(args[1..]);
if (args is ["features", ..])
    return await FeatureBenchmark.RunAsync(args[1..]);
BenchmarkSwitcher.FromAssembly(typeof(InProcessConfig).Assembly).Run(args, new InProcessConfig());
return 0;
