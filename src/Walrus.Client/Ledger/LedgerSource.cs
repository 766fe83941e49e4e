using System.Collections.Immutable;
using System.Net;
using Walrus.Client.Json;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Evm;

namespace Walrus.Client.Ledger;

/// <summary>A gateway or storage node from which a ledger is copied. Nothing that it returns is verified.</summary>
internal sealed class LedgerSource(HttpClient http)
{
    /// <summary>The reason for refusing blocks from before the snapshot with which the source joined.</summary>
    public const string NotKept = "BLOCK_NOT_KEPT";

    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private const int SingleBlocks = 8;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    public Uri Url => http.BaseAddress!;

    public LedgerClient Ledger { get; } = new(http);

    /// <summary>A storage node. If it has a network key, only a server that proves this key is accepted.</summary>
    public static LedgerSource OfNode(IStorageNodeConnector connector, Uri url, ReadOnlyMemory<byte> networkKey)
    {
        if (!networkKey.IsEmpty)
            url = new UriBuilder(url) { Scheme = Uri.UriSchemeHttps }.Uri;
        return new(new HttpClient(connector.HandlerFor(url, networkKey), disposeHandler: false) { BaseAddress = url, Timeout = Timeout });
    }

    /// <summary>The blocks from a height on. If the first of them is the next to be made, the source waits for it.</summary>
    /// <exception cref="LedgerApiException">The source cannot be reached, or refuses. So with every method here.</exception>
    public async Task<BlockRange> GetBlocksAsync(ulong from, int limit, TimeSpan wait, CancellationToken cancellationToken)
    {
        try
        {
            string path = LedgerClient.Path($"/v1/ledger/blocks?from={from}&limit={limit}&wait={(int)wait.TotalSeconds}");
            return await Ledger.GetBcsAsync<BlockRange>(path, cancellationToken).ConfigureAwait(false);
        }
        catch (LedgerApiException unknown)
            when (unknown is { Code: HttpStatusCode.NotFound or HttpStatusCode.MisdirectedRequest, Reason: not NotKept })
        {
            return await PollAsync(from, limit, wait, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The header of the source's last block.</summary>
    public async Task<BlockHeader> GetHeadAsync(CancellationToken cancellationToken) =>
        (await GetBlocksAsync(long.MaxValue, limit: 1, TimeSpan.Zero, cancellationToken).ConfigureAwait(false)).Head;

    /// <summary>The committee's nodes and their addresses.</summary>
    public Task<ImmutableArray<LedgerMember>> GetMembersAsync(CancellationToken cancellationToken) =>
        Ledger.GetJsonAsync("/v1/ledger/members", static json => ApiJson.Read<LedgerInfoBody>(json).ToInfo().Members, cancellationToken);

    /// <summary>The committee's certificate for the newest snapshot that the source offers.</summary>
    public Task<Certificate> GetSnapshotCertificateAsync(CancellationToken cancellationToken) =>
        Ledger.GetBcsAsync<Certificate>("/v1/ledger/snapshot", cancellationToken);

    /// <summary>A node's own signature for the snapshot of a height.</summary>
    public Task<SignedMessage> GetSnapshotSignatureAsync(ulong height, CancellationToken cancellationToken) =>
        Ledger.GetBcsAsync<SignedMessage>(LedgerClient.Path($"/v1/ledger/snapshots/{height}/signature"), cancellationToken);

    /// <summary>A node's own signature for a storage statement. All members get the same request, so it is encoded already.</summary>
    public Task<SignedMessage> SignStatementAsync(byte[] request, CancellationToken cancellationToken) =>
        Ledger.PostAsync<SignedMessage>(StatementRequest.Route, request, cancellationToken);

    /// <summary>Starts to download the snapshot of a height. The caller disposes the answer.</summary>
    public async Task<HttpResponseMessage> OpenSnapshotAsync(ulong height, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, LedgerClient.Path($"/v1/ledger/snapshots/{height}"));
        return await Ledger.SendAsync(request, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A gateway of an earlier release serves one block at a time, and does not wait.</summary>
    private async Task<BlockRange> PollAsync(ulong from, int limit, TimeSpan wait, CancellationToken cancellationToken)
    {
        ulong head = (await Ledger.GetInfoAsync(cancellationToken).ConfigureAwait(false)).HeadHeight;
        for (; head + 1 == from && wait > TimeSpan.Zero; wait -= PollInterval)
        {
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            head = (await Ledger.GetInfoAsync(cancellationToken).ConfigureAwait(false)).HeadHeight;
        }

        int count = head < from ? 0 : (int)Math.Min(head - from + 1, (ulong)Math.Min(limit, SingleBlocks));
        IEnumerable<ulong> heights = Enumerable.Range(0, count).Select(i => from + (ulong)i).Append(head);
        Block[] blocks = await Task.WhenAll(heights.Select(at => Ledger.GetBlockAsync(at, cancellationToken))).ConfigureAwait(false);
        return new BlockRange(blocks[^1].Header, [.. blocks[..^1]]);
    }
}

/// <summary>The answer of <c>GET /v1/ledger/blocks</c>. BCS: <c>head ‖ blocks</c>.</summary>
/// <param name="Head">The header of the source's last block.</param>
/// <param name="Blocks">Consecutive blocks; none if the source has not reached the first.</param>
internal sealed record BlockRange(BlockHeader Head, ImmutableArray<Block> Blocks) : IBcs<BlockRange>
{
    /// <summary>The most blocks in one answer.</summary>
    public const int MaxBlocks = 1000;

    private const int MinBlockBytes = 200;

    public void Write(BcsWriter writer)
    {
        writer.Value(Head);
        writer.Vector(Blocks);
    }

    public static BlockRange Read(ref BcsReader reader) => new(BlockHeader.Read(ref reader), [.. reader.Vector(Block.Read, MinBlockBytes)]);
}
