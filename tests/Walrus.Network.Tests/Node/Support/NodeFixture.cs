using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Committees;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Network.Support.Node.Support;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Testing;

namespace Walrus.Network.Tests.Node.Support;

/// <summary>
/// A small network in its third epoch, with a blob from the first epoch, an expired blob and a blocked blob. All tests share it, so each
/// test stores its own blobs and leaves the nodes and the epoch unchanged.
/// </summary>
public sealed class NodeFixture : IAsyncLifetime
{
    private readonly ListeningNodes _listening = new();
    private int _seed = 1_000;

    public WalrusNetwork Network { get; private set; } = null!;

    /// <summary>A blob that was certified in the first epoch. Every node holds its slivers of this blob.</summary>
    internal TestBlob Old { get; private set; } = null!;

    /// <summary>A blob that expired after the first epoch.</summary>
    internal TestBlob Ended { get; private set; } = null!;

    /// <summary>A blob that is blocked network-wide.</summary>
    internal TestBlob Denied { get; private set; } = null!;

    internal CommitteeSnapshot Committee => Network.Services(0).GetRequiredService<CommitteeDirectory>().Current;

    internal RedStuffParameters Parameters => Committee.Parameters;

    /// <summary>The node that most tests send requests to.</summary>
    internal CommitteeMember Member => Committee.Members[0];

    /// <summary>A second node, which holds different shards.</summary>
    internal CommitteeMember Stranger => Committee.Members[1];

    public async ValueTask InitializeAsync()
    {
        Network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Seed = 81, Transport = _listening });
        Old = await CertifyAsync(81);
        Denied = await CertifyAsync(82);
        Ended = await CertifyAsync(83, epochs: 1);
        await LetDeniedBlobsEndAsync();
        await Network.Holder.SubmitAsync(new DeleteDeniedBlob(Certify(new DenyListedBlobDeletedMessage(Denied.Id))));
        await NodeMonitor.EventuallyAllHoldAsync(Network, Old.Id);
        await NodeMonitor.EventuallyAllAttestAsync(Network);
    }

    public async ValueTask DisposeAsync()
    {
        await Network.DisposeAsync();
        _listening.Dispose();
    }

    /// <summary>Creates a client that calls the node over its socket.</summary>
    internal NodeApi Api(CommitteeMember member) => new(new HttpClient { BaseAddress = _listening.AddressOf(member.Url) });

    /// <summary>Creates a client that calls the node in memory, as the node's own process does.</summary>
    internal NodeApi InProcessApi(CommitteeMember member) =>
        new(new HttpClient(_listening.HandlerFor(member.Url), disposeHandler: false) { BaseAddress = member.Url });

    /// <summary>Returns the routes that the node's web server has mapped.</summary>
    internal EndpointDataSource RoutesOf(CommitteeMember member) => _listening.RoutesOf(member.Url);

    internal WalrusTestNode NodeOf(CommitteeMember member) => Network.Nodes.Single(node => node.Name == member.Name);

    internal LocalNode LocalOf(CommitteeMember member) => Network.Services(0).GetRequiredService<LocalNodes>().Get(member.Name);

    /// <summary>Creates a unique, unregistered blob.</summary>
    internal TestBlob NewBlob(int length = 5_000) => TestBlob.Of(Parameters, Interlocked.Increment(ref _seed), length);

    /// <summary>Returns a sliver pair of the blob that is assigned to the member.</summary>
    internal SliverPairIndex PairOf(CommitteeMember member, TestBlob blob) => Committee.PairsOf(member, blob.Id).First();

    /// <summary>Registers a blob and returns its object.</summary>
    internal async Task<ObjectId> RegisterAsync(TestBlob blob, bool deletable = false)
    {
        ulong size = (ulong)Parameters.EncodedLength(blob.Metadata.UnencodedLength);
        TransactionEffects effects = await Network.Holder.SubmitAsync(
            new ReserveSpace(size, 3),
            new RegisterBlob(
                ObjectArgument.Created(0), blob.Id, blob.Metadata.Metadata.ComputeRoot(),
                (ulong)blob.Metadata.UnencodedLength, (byte)EncodingType.RS2, deletable));
        return effects.Created[^1];
    }

    /// <summary>Registers a blob and uploads its metadata, but no slivers, to every node.</summary>
    internal async Task<TestBlob> WithMetadataAsync(TestBlob? blob = null)
    {
        blob ??= NewBlob();
        await RegisterAsync(blob);
        foreach (CommitteeMember member in Committee.Members)
        {
            using NodeApi api = Api(member);
            Assert.Equal(201, (await api.PutAsync(NodeApi.Metadata(blob.Id), blob.MetadataBytes)).Code);
        }

        return blob;
    }

    /// <summary>Uploads a blob's metadata and all of the node's sliver pairs to a node.</summary>
    internal async Task UploadAsync(TestBlob blob, CommitteeMember member)
    {
        using NodeApi api = Api(member);
        Assert.Equal(201, (await api.PutAsync(NodeApi.Metadata(blob.Id), blob.MetadataBytes)).Code);
        foreach (SliverPairIndex pair in Committee.PairsOf(member, blob.Id))
        {
            foreach (Axis axis in Enum.GetValues<Axis>())
                Assert.Equal(201, (await api.PutAsync(NodeApi.Sliver(blob.Id, pair, axis), blob.SliverBytes(pair, axis))).Code);
        }
    }

    /// <summary>Creates a certificate for a statement, signed by the whole committee.</summary>
    internal Certificate Certify(MessageBody statement) =>
        Certify(statement, Committee.Members.Select(member => SignedMessage.Sign(LocalOf(member).ProtocolKey, Committee.Epoch, statement)));

    /// <summary>Creates a certificate from the members' signed messages, which must be in committee order.</summary>
    internal Certificate Certify(MessageBody statement, IEnumerable<SignedMessage> signed)
    {
        ConfirmationAggregator collected = new(Committee.Certifying, new ProtocolMessage(Committee.Epoch, statement));
        foreach ((int member, SignedMessage message) in signed.Index())
            collected.Add((ushort)member, message);
        return collected.TryCertify()!.ForLedger(Committee.Members.Length);
    }

    private async Task<TestBlob> CertifyAsync(int seed, uint epochs = 5)
    {
        TestBlob blob = TestBlob.Of(Parameters, seed);
        StoredBlob stored = await Network.Client.StoreAsync(TestBlob.BytesOf(seed, 5_000), epochs);
        Assert.Equal(blob.Id, stored.BlobId);
        return blob;
    }

    /// <summary>Makes the network vote to activate the deletion of denied blobs.</summary>
    private async Task LetDeniedBlobsEndAsync()
    {
        Epoch earliest = Network.Clock.Read().Epoch.Plus(2);
        await Network.Nodes[0].SubmitAsync(
            new ProposeChange(Network.Nodes[0].Id, new GovernedChange.Activate(Feature.DeniedBlobsEnd), earliest));
        ObjectId proposal = Network.Ledger.Read(static machine => machine.Proposals().Single().Id);
        foreach (WalrusTestNode node in Network.Nodes)
            await node.SubmitAsync(new VoteOnChange(node.Id, proposal, Support: true));
        await Network.Clock.AdvanceEpochsAsync(2, TestContext.Current.CancellationToken);
    }
}

[CollectionDefinition(Name)]
public sealed class NodeCollection : ICollectionFixture<NodeFixture>
{
    public const string Name = "storage nodes";
}
