using System.Reflection;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.Runtime.Operations.Health;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

/// <summary>Tests that deletions free space even when no snapshot can be stored.</summary>
public sealed class FullDiskTests
{
    private const int NoSpaceLeft = 28, InputOutputError = 5;

    private static readonly byte[] Content = TestBucket.Bytes(70_000);

    [Fact]
    public async Task Deleting_frees_space_on_full_disks_and_a_restore_reports_the_lost_blobs()
    {
        await using WalrusNetwork network = await StartAsync();
        TestBucket bucket = await DeleteWhileDisksFailAsync(network, NoSpaceLeft);

        Assert.Single(bucket.OwnedBlobs(), static blob => blob.CertifiedEpoch is not null);
        Assert.Contains("s3_disks_full", bucket.Problems());

        await SnapshotTests.LoseDatabaseAsync(bucket);
        Assert.Equal(1, (await bucket.SendAsync("POST /_walrus/restore")).Is("200").Json(S3Json.Default.S3SnapshotBody).LostBlobs);
        Assert.Equal(["deleted lost"], await bucket.VerifyAsync());
        await bucket.AssertHoldsAsync("kept", Content);
    }

    [Fact]
    public async Task Full_disks_do_not_cause_converted_blobs_in_the_last_snapshot_to_be_deleted()
    {
        await using WalrusNetwork network = await StartAsync();
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutSizesAsync(100_000);
        (await bucket.SendAsync("POST /_walrus/snapshot")).Is("200");
        await bucket.SetEncodingAsync("compact");
        await bucket.WaitAsync(minutes: 1);
        await bucket.AssertSizesAsync("compact", 100_000);

        SetError(network, new IOException("The disk takes no writes.", NoSpaceLeft));
        bucket.Service<HealthRegistry>().Check();
        await bucket.WaitAsync(minutes: 15);

        Assert.Contains("s3_disks_full", bucket.Problems());
        await SnapshotTests.LoseDatabaseAsync(bucket);
        (await bucket.SendAsync("POST /_walrus/restore")).Is("200");
        await bucket.AssertSizesAsync("full", 100_000);
    }

    [Fact]
    public async Task Postponed_snapshot_is_taken_as_soon_as_there_is_space()
    {
        await using WalrusNetwork network = await StartAsync();
        TestBucket bucket = await DeleteWhileDisksFailAsync(network, NoSpaceLeft);

        SetError(network, error: null);
        await bucket.WaitAsync(minutes: 1);

        Assert.Empty(bucket.Problems());
        await SnapshotTests.LoseDatabaseAsync(bucket);
        (await bucket.SendAsync("POST /_walrus/restore")).Is("200");
        Assert.Equal(["kept"], await bucket.ListAsync());
    }

    [Fact]
    public async Task Disk_errors_do_not_cause_blobs_in_the_last_snapshot_to_be_deleted()
    {
        await using WalrusNetwork network = await StartAsync();
        TestBucket bucket = await DeleteWhileDisksFailAsync(network, InputOutputError);

        await bucket.WaitAsync(minutes: 45);

        Assert.Equal(2, bucket.OwnedBlobs().Count(static blob => blob.CertifiedEpoch is not null));
        Assert.DoesNotContain("s3_disks_full", bucket.Problems());
    }

    [Theory]
    [InlineData("full", NoSpaceLeft, "The disks of storage nodes are full.")]
    [InlineData("compact", NoSpaceLeft, "add a disk with --disks")]
    [InlineData("full", InputOutputError, "Too few storage nodes have confirmed")]
    public async Task A_refused_upload_says_whether_the_disks_are_full(string encoding, int error, string expected)
    {
        await using WalrusNetwork network = await StartAsync();
        TestBucket bucket = await network.CreateBucketAsync("bucket", encoding);
        await bucket.PutAsync("first", Content);

        SetError(network, new IOException("The disk takes no writes.", error));
        Reply refused = await bucket.SendAsync("PUT second", Content);

        Assert.Contains(expected, refused.Is("503 SlowDown").Text, StringComparison.Ordinal);
    }

    private static Task<WalrusNetwork> StartAsync() => WalrusNetwork.StartAsync(
        new() { Nodes = 4, Epoch = TimeSpan.FromDays(30), CreateStore = DispatchProxy.Create<ISliverStore, RefusingStore> });

    private static async Task<TestBucket> DeleteWhileDisksFailAsync(WalrusNetwork network, int error)
    {
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("kept", Content);
        await bucket.PutAsync("deleted", Content);
        (await bucket.SendAsync("POST /_walrus/snapshot")).Is("200");

        SetError(network, new IOException("The disk takes no writes.", error));
        bucket.Service<HealthRegistry>().Check();
        await bucket.DeleteAsync("deleted");

        // The first attempt may delete only superseded snapshots.
        await network.Clock.AdvanceAsync(TimeSpan.FromSeconds(30));
        await network.Clock.AdvanceAsync(TimeSpan.FromSeconds(30));
        return bucket;
    }

    private static void SetError(WalrusNetwork network, IOException? error)
    {
        foreach (WalrusTestNode node in network.Nodes)
            ((RefusingStore)node.Store).Error = error;
    }

    /// <summary>An in-memory store that fails puts while an error is set.</summary>
    public class RefusingStore : DispatchProxy
    {
        internal ISliverStore Inner { get; } = new MemorySliverStore();

        public IOException? Error { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            ArgumentNullException.ThrowIfNull(targetMethod);
            if (Error is { } error && targetMethod.Name.StartsWith("Put", StringComparison.Ordinal))
                throw new StoreUnwritableException("memory", error.Message, error);
            object? result = targetMethod.Invoke(Inner, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
            return result is SliverStoreStatistics statistics ? statistics with { Unwritable = Error?.Message } : result;
        }
    }
}
