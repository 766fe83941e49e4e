using Walrus.Client.S3;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Backups.Targets;
using Walrus.Scenario.Tests.Server.Backups.Restoring;
using Walrus.Support.Servers;
using Walrus.Support.Stores;
using static Walrus.Scenario.Tests.Server.Backups.Runs.BackedUpNetwork;

namespace Walrus.Scenario.Tests.Server.Backups.Runs;

/// <summary>Tests <c>walrus backup --to s3://</c> with real services.</summary>
public sealed class BucketTargetTests : IAsyncDisposable
{
    private const string AddOnly = """
        {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": ["s3:ListBucket", "s3:GetObject", "s3:PutObject"],
            "Resource": ["arn:aws:s3:::vault", "arn:aws:s3:::vault/*"]}]}
        """;

    private readonly BackedUpNetwork _site = new() { Place = "s3://vault/our site" };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task A_second_server_keeps_the_backups_but_the_server_itself_is_refused()
    {
        await using BackupNetwork second = new();
        await Task.WhenAll(second.StartAsync(), _site.StartAsync());
        AssertFails(await _site.TryBackUpAsync("--init"), "AWS_ENDPOINT_URL is not set");
        await _site.Network.Management.CreateBucketAsync("vault", isPublic: false, Cancel);
        Use(_site.Network.S3Url, RootOf(_site.Network));
        AssertFails(await _site.TryBackUpAsync("--init"), "a bucket of this server itself");

        Use(second.S3Url, RootOf(second));
        AssertFails(await _site.TryBackUpAsync("--init"), "NoSuchBucket");
        await second.Management.CreateBucketAsync("vault", isPublic: false, Cancel);
        S3KeyBody adding = await second.Management.CreateKeyAsync(new S3KeyOrder(Policy: AddOnly), Cancel);
        await RunAsync(second.S3Url, RootOf(second), (adding.AccessKey, adding.SecretKey!));

        await second.StopAsync();
        AssertFails(await _site.TryBackUpAsync(), "The target s3://vault/our site cannot be used");

        static (string, string) RootOf(BackupNetwork network)
        {
            Dictionary<string, string> variables = new S3Probe(network.Data).Variables;
            return (variables["AWS_ACCESS_KEY_ID"], variables["AWS_SECRET_ACCESS_KEY"]);
        }
    }

    [Fact]
    [Needs(Tool.Minio)]
    public async Task MinIO_keeps_the_backups_in_a_bucket_with_Object_Lock_and_gives_the_server_back()
    {
        await using MinioServer minio = await MinioServer.StartAsync();
        await _site.StartAsync();
        await minio.RunClientAsync("mb", "--with-lock", "test/vault");
        await minio.RunClientAsync("retention", "set", "--default", "compliance", "1d", "test/vault");
        _site.Variables["AWS_REGION"] = MinioServer.Region;

        (string, string) adding = await minio.CreateKeyAsync(AddOnly);
        await RunAsync(minio.Url, MinioServer.Root, adding);

        Use(minio.Url, adding);
        byte[] inParts = Bytes.Random(seed: 2000, 9 << 20);
        await _site.Network.PutAsync("/private/film", inParts);
        await _site.BackUpAsync();
        await _site.Network.StopAsync();
        Directory.Delete(_site.Network.Data, recursive: true);
        await new TargetOperator(_site.Place, _site.KeyFile) { Settings = _site.Variables! }.RestoreAsync([.. _site.Network.Arguments]);
        await _site.Network.StartAsync();
        await _site.Network.AssertReadsAsync([new("/private/film", inParts), new("/private/photo0", Bytes.Random(seed: 1, Large))]);
    }

    private void Use(Uri endpoint, (string Id, string Secret) key) =>
        (_site.Variables["AWS_ENDPOINT_URL"], _site.Variables["AWS_ACCESS_KEY_ID"], _site.Variables["AWS_SECRET_ACCESS_KEY"]) =
            ($"{endpoint}", key.Id, key.Secret);

    private async Task RunAsync(Uri endpoint, (string, string) root, (string, string) adding)
    {
        Use(endpoint, adding);
        byte[] content = Bytes.Random(seed: 1000, Large);
        BlobId plain = await _site.StoreAsync(content);
        await _site.PutManyAsync("photo", 3);
        await _site.BackUpAsync("--init");
        await _site.Network.AdvanceAsync(TimeSpan.FromHours(2));
        Assert.InRange((await _site.BackUpAsync()).CopiedBytes, 0, Large / 2);
        await _site.Network.AdvanceAsync(TimeSpan.FromHours(2));

        AssertFails(await _site.TryBackUpAsync("--keep", "1h"), "AccessDenied");

        Assert.Equal(3, (await _site.VerifyAsync()).Backups);
        Assert.Equal(content, await _site.ReadBackAsync(plain));
        await AssertNothingIsOverwrittenAsync(length: 1000);
        await AssertNothingIsOverwrittenAsync(length: 9 << 20);
        Use(endpoint, root);
        await _site.BackUpAsync("--keep", "1h");
        Assert.Equal([2, 3, 4], await _site.ListAsync());
        await AssertLongListingAsync();
    }

    private async Task AssertNothingIsOverwrittenAsync(int length)
    {
        using BackupTarget target = await _site.OpenAsync();
        BlobId blob = new(Bytes.Random(length, 32));
        string name = new BlobCopy(target.HashOf(blob), 0).File;
        byte[] first = Bytes.Random(seed: 1, length);

        Assert.True(await target.AddAsync(name, new MemoryBlobSource(first), Cancel));
        Assert.False(await target.AddAsync(name, new MemoryBlobSource(new byte[length]), Cancel));

        Assert.True((await _site.ReadBackAsync(blob)).AsSpan().SequenceEqual(first));
    }

    private async Task AssertLongListingAsync()
    {
        using BackupTarget target = await _site.OpenAsync();
        string[] names = [.. Enumerable.Range(0, 1001).Select(static number => $"many/{number:0000}")];
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = 64, CancellationToken = Cancel };
        await Parallel.ForEachAsync(
            names, parallel, async (name, stop) => await target.Store.AddAsync(name, new MemoryBlobSource(Array.Empty<byte>()), stop));

        Assert.Equal(names, await target.Store.ListAsync("many/", Cancel).ToArrayAsync(Cancel));
    }
}
