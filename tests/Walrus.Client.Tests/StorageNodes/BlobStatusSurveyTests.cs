using Walrus.Client.Http;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Client.Tests.Network;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Client.Tests.StorageNodes;

public sealed class BlobStatusSurveyTests
{
    private static readonly BlobStatus Stored = new BlobStatus.Deletable(new Epoch(1), new DeletableCounts(1, 1));
    private static readonly BlobStatus Gone = new BlobStatus.Nonexistent();

    // The four nodes hold 2, 2, 2 and 1 of the seven shards. Up to two shards may be faulty.
    [Fact]
    public async Task Node_with_a_wrong_status_is_outvoted() => Assert.Equal(Stored, await AskAsync(Gone, Stored, Stored, Stored));

    [Fact]
    public async Task Unreachable_nodes_are_ignored() => Assert.Equal(Stored, await AskAsync(null, Stored, Stored, null));

    [Fact]
    public async Task Survey_returns_null_when_too_few_nodes_respond()
    {
        Assert.Null(await AskAsync(null, null, Stored, null));
        Assert.Null(await AskAsync(null, null, null, null));
    }

    private static Task<BlobStatus?> AskAsync(params BlobStatus?[] answers)
    {
        RedStuffParameters parameters = new(7);
        LedgerMember[] committee = [.. answers.Select((_, index) => new LedgerMember(
            new ObjectId(new byte[32]), $"node-{index}", new Uri($"http://node-{index}.test"),
            [.. Enumerable.Range(2 * index, index < 3 ? 2 : 1).Select(static shard => new ShardIndex((ushort)shard))]))];
        StorageNodeClients nodes = new(new Committee(answers), parameters, TimeProvider.System);
        return new BlobStatusSurvey(nodes, parameters).AskAsync(committee, new BlobId(new byte[32]));
    }

    private sealed class Committee(BlobStatus?[] answers) : IStorageNodeConnector
    {
        public HttpMessageHandler HandlerFor(Uri nodeUrl) => new StubHandler((_, _) => answers[nodeUrl.Host[5] - '0'] is { } status
            ? Task.FromResult(new HttpResponseMessage
            {
                Content = new ByteArrayContent(WalrusJson.SuccessToUtf8(200, json => BlobStatusJson.Write(json, status))),
            })
            : throw new HttpRequestException("refused"));
    }
}
