using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Maintenance;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

public sealed class MaintenanceDriverTests(Networks networks)
{
    [Fact]
    public async Task Snapshots_do_not_wait_for_slow_bucket_maintenance()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        IGrainFactory grains = DispatchProxy.Create<IGrainFactory, EndlessBuckets>();
        MaintenanceDriver driver = ActivatorUtilities.CreateInstance<MaintenanceDriver>(network.Services(0), grains);

        // Backdate a pending file, so that the bucket has work due.
        await bucket.PutAsync("key", [1]);
        await bucket.Service<CatalogDatabase>().WriteAsync(
            static db => db.Execute("UPDATE extent SET created = created - 90000"), CancellationToken.None);
        await driver.StepAsync(TestContext.Current.CancellationToken);
        await driver.StepAsync(TestContext.Current.CancellationToken);

        Assert.Equal(["bucket", "snapshots", "snapshots"], ((EndlessBuckets)grains).Calls);
    }

    /// <summary>A fake grain factory whose bucket grains never finish their work.</summary>
    public class EndlessBuckets : DispatchProxy
    {
        internal List<string> Calls { get; } = [];

        protected override object Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            bool hasSnapshots = args is [BlobTable.NoBucket, ..];
            Calls.Add(hasSnapshots ? "snapshots" : "bucket");
            return new Work(hasSnapshots ? Task.FromResult(false) : new TaskCompletionSource<bool>().Task);
        }

        private sealed class Work(Task<bool> result) : IBucketGrain
        {
            public Task<bool> KeepAsync() => result;
        }
    }
}
