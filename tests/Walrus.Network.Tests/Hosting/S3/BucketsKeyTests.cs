using Walrus.Ledger.Founding;

namespace Walrus.Network.Tests.Hosting.S3;

public sealed class BucketsKeyTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("walrus-keys-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void FindBuckets_does_not_create_a_missing_key()
    {
        KeyRing keys = new(_folder, seed: 1);
        Assert.Null(keys.FindBuckets());
        Assert.Empty(Directory.GetFiles(_folder));

        byte[] secret = keys.Buckets();
        Assert.Equal(secret, keys.FindBuckets());
    }
}
