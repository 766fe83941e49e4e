namespace Aspire.Hosting.ApplicationModel;

/// <summary>The erasure code with which a bucket stores its objects.</summary>
public enum WalrusBucketEncoding
{
    /// <summary>Stores about 4.5 bytes for each byte, and survives the loss of six nodes in ten.</summary>
    Full,

    /// <summary>Stores about 1.5 bytes for each byte, and survives the loss of three nodes in ten.</summary>
    Compact,

    /// <summary>Stores about 2.1 bytes for each byte, and survives the loss of five nodes in ten.</summary>
    Balanced,
}
