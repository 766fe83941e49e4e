namespace Walrus.Storage.Slivers;

/// <summary>Limits that apply to all sliver store implementations.</summary>
internal static class SliverStoreLimits
{
    /// <summary>The maximum length of metadata or a sliver in bytes (128 MiB). The protocol's largest sliver is 44 MB.</summary>
    public const int PayloadBytesMax = 128 << 20;

    internal static void Check(ReadOnlyMemory<byte> payload)
    {
        if (payload.Length > PayloadBytesMax)
            throw new ArgumentException($"{payload.Length} bytes are above the limit of {PayloadBytesMax}.", nameof(payload));
    }
}
