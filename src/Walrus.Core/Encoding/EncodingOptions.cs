namespace Walrus.Core.Encoding;

/// <summary>Options for an operation on a whole blob. They do not affect the result.</summary>
internal sealed record EncodingOptions
{
    /// <summary>The default options: a single thread, without progress reporting or cancellation.</summary>
    public static EncodingOptions Default { get; } = new();

    /// <summary>The maximum number of concurrent threads, including the calling thread.</summary>
    public int MaxDegreeOfParallelism
    {
        get;
        init
        {
            ArgumentOutOfRangeException.ThrowIfNegativeOrZero(value);
            field = value;
        }
    } = 1;

    /// <summary>Cancels the operation. The token is checked between steps that take a few milliseconds each.</summary>
    public CancellationToken CancellationToken { get; init; }

    /// <summary>Receives the number of unencoded bytes processed so far. It is called on the worker threads.</summary>
    public IProgress<long>? Progress { get; init; }
}
