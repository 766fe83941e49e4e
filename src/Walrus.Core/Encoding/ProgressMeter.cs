namespace Walrus.Core.Encoding;

/// <summary>Converts the number of completed work units across all passes into progress in bytes of the blob.</summary>
internal sealed class ProgressMeter(IProgress<long> progress, long length, int units)
{
    private int _done;

    /// <summary>Creates a meter, or returns null if there is no progress listener.</summary>
    public static ProgressMeter? For(EncodingOptions options, long length, int units) =>
        options.Progress is { } progress ? new ProgressMeter(progress, length, units) : null;

    public void Advance()
    {
        int done = Interlocked.Increment(ref _done);
        progress.Report((long)((Int128)length * done / units));
    }
}
