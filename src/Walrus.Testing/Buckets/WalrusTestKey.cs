namespace Walrus.Testing;

/// <summary>A key for the S3 interface of a test network.</summary>
public sealed record WalrusTestKey(string AccessKey, string SecretKey)
{
    /// <summary>Returns only the key's id, so that the secret never appears in logs.</summary>
    public override string ToString() => AccessKey;
}
