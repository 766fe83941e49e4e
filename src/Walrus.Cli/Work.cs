using Walrus.Core.Encoding;

namespace Walrus.Cli;

/// <summary>Provides the encoding options for commands that process whole blobs.</summary>
internal static class Work
{
    /// <summary>Returns options that use all processors, report progress and support cancellation.</summary>
    public static EncodingOptions Options(IProgress<long>? progress, CancellationToken cancellationToken = default) => new()
    {
        MaxDegreeOfParallelism = Environment.ProcessorCount,
        Progress = progress,
        CancellationToken = cancellationToken,
    };
}
