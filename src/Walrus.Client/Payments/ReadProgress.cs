namespace Walrus.Client.Payments;

/// <summary>The progress of a read.</summary>
/// <param name="Bytes">The number of bytes received.</param>
/// <param name="Size">The size of the blob in bytes.</param>
internal readonly record struct ReadProgress(long Bytes, long Size);
