using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Buffers;
using Walrus.Client.Quilts;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Dashboard;
using Walrus.Dashboard.Contents;
using Walrus.Evm.Sending;
using Walrus.Gateway;
using Walrus.Gateway.Keeper;
using Walrus.Gateway.Keeper.Work;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Renewing;
using Walrus.S3;
using Walrus.Scenario.Tests.Gateway.Evm;
using Walrus.Support.Servers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Evm;

/// <summary>The keeper uses the same blob services and renewals as the other roles. These tests need no chain.</summary>
public sealed class SharedServiceTests
{
    private static readonly KeeperSettings Settings =
        new(new Uri("http://chain.invalid"), Escrow: default, EvmKey.Find(AnvilChain.Keys[1])!, PriceList.Empty)
        {
            FirstBlock = 0,
            Period = TimeSpan.FromSeconds(2),
            Timeout = TimeSpan.FromSeconds(2),
            Sending = SenderOptions.Default,
        };

    [Fact]
    public async Task The_keeper_and_the_proof_routes_refuse_a_compact_blob_by_name()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync();
        KeeperBlobs keeper = ActivatorUtilities.CreateInstance<KeeperBlobs>(network.Services(0), Settings);
        BlobId blob = await network.StoreCompactAsync();

        string?[] refusals =
        [
            keeper.ExplainRefusal([blob], isNew: false),
            $"{await network.GetEvmAsync($"proofs?blobs={blob}", status: 404)}",
            $"{await network.GetEvmAsync($"bytes/{blob}?length=1", status: 400)}",
        ];

        Assert.All(refusals, refusal => Assert.Contains($"{blob} is compact", refusal, StringComparison.Ordinal));
    }

    [Fact]
    public async Task All_roles_share_one_512_MiB_quilt_budget_and_one_node_reputation_tracker()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 1, Shards = 7 });
        IServiceProvider process = network.Services(0);
        await using ServiceProvider dashboard =
            new ServiceCollection().AddWalrusDashboard(process, new DashboardOptions(GatewayPort: null)).BuildServiceProvider();
        object[] roles =
        [
            GatewayApi.CreateReaders(process),
            process.GetRequiredService(typeof(S3Settings).Assembly.GetType("Walrus.S3.Content.BlobNetwork", throwOnError: true)!),
            ActivatorUtilities.CreateInstance<KeeperBlobs>(process, Settings),
            dashboard.GetRequiredService<StoredFiles>(),
        ];

        QuiltFiles quilts = Assert.Single(roles.Select(static role => Assert.Single(FindAll<QuiltFiles>(role))).Distinct());
        Assert.Equal(512 << 20, Assert.Single(FieldsOf(quilts).OfType<MemoryBudget>()).TotalBytes);
        Assert.Single(roles.SelectMany(FindAll<NodeReputation>).Distinct());
    }

    [Fact]
    public async Task Extensions_by_the_keeper_use_the_renewal_lane()
    {
        await using WalrusNetwork network =
            await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Operators = 4, OpenNetwork = true });
        KeeperBlobs keeper = ActivatorUtilities.CreateInstance<KeeperBlobs>(network.Services(0), Settings);
        byte[][] contents = [[1], [2]];
        BlobId[] blobs = [.. contents.Select(KeeperRig.IdOf)];
        foreach (byte[] content in contents)
            await keeper.StoreAsync(new MemoryBlobSource(content), order: default, new Epoch(5), CancellationToken.None);

        await keeper.ExtendAsync(blobs, new Epoch(30), CancellationToken.None);

        SharedBlob[] copies = keeper.FindCopies(blobs);
        Assert.Equal([30u, 30u], copies.Select(static copy => copy.Blob.End.Value));
        Assert.All(copies, copy => Assert.True(network.Ledger.Read(machine => RenewalRules.HasUsedLane(machine.State, copy.Id))));
    }

    /// <summary>Finds the instances of a type that are reachable from an object through the fields of Walrus classes.</summary>
    private static IEnumerable<T> FindAll<T>(object root)
    {
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance);
        Stack<object> open = new([root]);
        while (open.TryPop(out object? next))
        {
            foreach (object value in FieldsOf(next).Where(IsOurs).Where(seen.Add))
                open.Push(value);
        }

        return seen.OfType<T>();

        static bool IsOurs(object value) =>
            value.GetType() is { IsClass: true, FullName: { } name } && name.StartsWith("Walrus.", StringComparison.Ordinal);
    }

    private static IEnumerable<object> FieldsOf(object owner) =>
        owner.GetType().GetFields(BindingFlags.Instance | BindingFlags.NonPublic).Select(field => field.GetValue(owner)).OfType<object>();
}
