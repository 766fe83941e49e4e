using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Auditing;
using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Pools;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Runtime.Replication.Replica;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Runtime.Challenges;

/// <summary>Tests storage challenges for blobs that have no ledger object of their own: pooled blobs and shared blobs.</summary>
public sealed class PooledChallengeTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Pooled_and_shared_blobs_are_proven_and_can_be_audited()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Seed = 81 });
        ObjectId pool = (await network.Holder.SubmitAsync(new CreatePool(10_000_000, Epochs: 9))).Created
            .Single(id => network.Ledger.Read(machine => machine.FindObject(id)) is StoragePool);
        byte[] bytes = Content.Of(1, 40_000);
        BlobId pooled = await StoreAsync(network, pool, bytes);
        Assert.Equal(bytes, await network.Client.ReadAsync(pooled));
        using ByteArrayContent shared = new(Content.Of(2, 30_000));
        using HttpResponseMessage answer =
            await network.Gateway.PutAsync(new Uri("/v1/blobs?epochs=9&share=true", UriKind.Relative), shared, Test);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync(Test));

        await network.Clock.AdvanceEpochsAsync(1, Test);
        await network.Clock.AdvanceAsync(TimeSpan.FromMinutes(58), Test);
        await using Stream json =
            await network.Gateway.GetStreamAsync(new Uri($"/v1/challenges/{network.Clock.Read().Epoch}", UriKind.Relative), Test);
        ChallengeTranscript transcript = ChallengeTranscript.Read(json);
        Assert.Equal(
            [30_000, 40_000],
            transcript.Rounds.SelectMany(static round => round.Blobs).Select(static blob => blob.Size).Distinct().Order());
        Assert.All(ChallengeAudit.Verify(transcript).Shards, static shard => Assert.Equal(ShardOutcome.Proven, shard.Outcome));
    }

    /// <summary>Registers a blob in a pool, sends it to the nodes and certifies it, as its owner does.</summary>
    private static async Task<BlobId> StoreAsync(WalrusNetwork network, ObjectId pool, byte[] bytes)
    {
        IServiceProvider services = network.Services(0);
        BlobUploader uploader = new(
            services.GetRequiredService<StorageNodeClients>(), new MemoryBudget(1 << 28, TimeProvider.System),
            services.GetRequiredService<BoundedWork>(), TimeProvider.System);
        CommitteeSnapshot committee = services.GetRequiredService<CommitteeDirectory>().Current;
        using PreparedBlob blob = await uploader.PrepareAsync(committee.Parameters, new MemoryBlobSource(bytes), Test);
        BlobId id = blob.Metadata.BlobId;
        await network.Holder.SubmitAsync(new RegisterPooledBlob(
            PoolArgument.Pool(pool), id, blob.Metadata.Metadata.ComputeRoot(),
            (ulong)bytes.Length, (byte)EncodingType.RS2, Deletable: false));
        UploadResult upload = await uploader.UploadAsync(blob, committee, new BlobPersistence(null), uploader.Deadline, Test);
        await network.Holder.SubmitAsync(
            new CertifyPooledBlob(PoolArgument.Pool(pool), id, upload.Certificate.ForLedger(committee.Members.Length)));
        return id;
    }
}
