namespace Walrus.S3.Content;

/// <summary>Counts the uploads and downloads of this process, so that maintenance can give way to them.</summary>
internal sealed class Traffic
{
    private long _transfers;

    public long Transfers => Volatile.Read(ref _transfers);

    public void Count() => Interlocked.Increment(ref _transfers);
}
