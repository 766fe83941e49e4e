using Walrus.Client.Work;
using Walrus.Core.Challenges;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Node.Challenges;
using Walrus.Storage;
using Walrus.Storage.Slivers;
using Walrus.Support.Blobs;
using Walrus.Support.Vectors;

namespace Walrus.Network.Support.Node.Challenges;

/// <summary>A store that holds all slivers of the challenged blobs, encoded in the same way as a real upload.</summary>
internal sealed class ChallengedStore : IAsyncDisposable
{
    private readonly BoundedWork _work = new(2);
    private readonly Dictionary<BlobId, long> _lengths = [];

    public ChallengedStore(ISliverStore store, int shards, ScrubOptions? pace = null)
    {
        Store = store;
        Parameters = new RedStuffParameters(shards);
        Answerer = new ChallengeAnswerer(store, Parameters, _work, pace);
    }

    public ISliverStore Store { get; }

    public RedStuffParameters Parameters { get; }

    public ChallengeAnswerer Answerer { get; }

    public IReadOnlyList<ShardIndex> Shards => [.. Enumerable.Range(0, Parameters.Shards).Select(static shard => new ShardIndex(shard))];

    public static async Task<ChallengedStore> OfAsync(ISliverStore store, ChallengeCase known)
    {
        ChallengedStore challenged = new(store, known.NShards);
        foreach (ChallengedBlobCase blob in known.Blobs)
            await challenged.PutAsync(blob.Generator.Bytes(blob.Size));
        return challenged;
    }

    public async Task<BlobId> PutAsync(byte[] bytes)
    {
        MemorySliverSink slivers = new(Parameters, bytes.Length);
        VerifiedBlobMetadata metadata = new BlobEncoder(Parameters).Encode(new MemoryBlobSource(bytes), slivers);
        for (int pair = 0; pair < Parameters.Shards; pair++)
        {
            ShardIndex shard = Parameters.ShardOf(new SliverPairIndex(pair), metadata.BlobId);
            foreach (Axis axis in (Axis[])[Axis.Primary, Axis.Secondary])
                await Store.PutSliverAsync(new SliverKey(metadata.BlobId, shard, axis), slivers[new SliverPairIndex(pair), axis].ToBytes());
        }

        _lengths[metadata.BlobId] = bytes.Length;
        return metadata.BlobId;
    }

    public ChallengeQuestion Ask(Bytes32 seed, params IEnumerable<BlobId> blobs) =>
        Answerer.Ask(seed, blobs.Order(), blob => _lengths[blob]);

    public async ValueTask DisposeAsync()
    {
        _work.Dispose();
        await Store.DisposeAsync();
    }
}
