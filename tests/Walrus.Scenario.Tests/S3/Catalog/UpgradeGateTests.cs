using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Walrus.Ledger.Releases;
using Walrus.Network.Support.S3;
using Walrus.Runtime.Placement;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Catalog;

public sealed class UpgradeGateTests(Networks networks)
{
    [Fact]
    [Needs(Tool.Postgres)]
    public async Task The_schema_and_its_snapshots_change_only_after_every_process_has_release_1_3()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Silos = 2 });
        IServiceProvider services = network.Services(0);
        using PostgresEngine engine = new(await networks.Postgres.CreateDatabaseAsync(networks.NewName()));
        ISiloStatusOracle silos = services.GetRequiredService<ISiloStatusOracle>();
        Peers peers = new();
        UpgradeGate gate = new(engine, silos, new ClusterRelease(silos, peers));
        CatalogDatabase first = Open(), second = Open();

        S3Exception refusal = await Assert.ThrowsAsync<S3Exception>(() => first.RequireUpgradeAsync("This", default).AsTask());
        Assert.Contains("release 1.3 in every process", refusal.Message, StringComparison.Ordinal);
        for (int snapshot = 0; snapshot < 6; snapshot++)
            Assert.Equal(4, await SaveAsync(second));

        peers.Release = "1.3";
        await Until("the schema is upgraded", async () => await first.TryUpgradeAsync(default));
        await second.WriteAsync(static db => db.Execute("DELETE FROM change"), default);
        Assert.Equal(CatalogSchema.Version, await SaveAsync(second));
        Assert.Equal(0, first.Failures + second.Failures);

        Assert.Equal("UpgradeIncomplete", Assert.Throws<S3Exception>(gate.RequireUndo).Code);
        peers.Release = $"{Release.Current}";
        gate.RequireUndo();

        CatalogDatabase Open() => ActivatorUtilities.CreateInstance<CatalogDatabase>(services, engine, gate);
    }

    private static async Task<int> SaveAsync(CatalogDatabase catalog)
    {
        using MemoryStream snapshot = new();
        await catalog.ReadAsync(db => SnapshotFormat.SaveAsync(db, snapshot, onlyChanges: false));
        snapshot.Position = 0;
        return SnapshotFormat.ReadVersion(snapshot);
    }

    private sealed class Peers : ISiloMetadataCache
    {
        public string Release { get; set; } = "1.2";

        public SiloMetadata GetSiloMetadata(SiloAddress siloAddress)
        {
            // Orleans has no public way to add entries to SiloMetadata, so use reflection.
            SiloMetadata metadata = new();
            typeof(SiloMetadata).GetProperty(nameof(SiloMetadata.Metadata))!
                .SetValue(metadata, metadata.Metadata.Add(ClusterRelease.MetadataKey, Release));
            return metadata;
        }
    }
}
