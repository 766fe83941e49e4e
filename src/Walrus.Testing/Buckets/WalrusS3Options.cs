using Walrus.S3;

namespace Walrus.Testing;

/// <summary>Options for the S3 interface of a test network.</summary>
public sealed record WalrusS3Options
{
    /// <summary>Files of up to this size wait in a database before they go to the nodes together. The default is 64 KiB.</summary>
    public long InlineBytes
    {
        get => Settings.InlineBytes;
        init => Settings = Settings with { InlineBytes = value };
    }

    internal S3Settings Settings { get; init; } = new();
}
