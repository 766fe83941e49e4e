using System.Collections.Immutable;
using Walrus.Client.Json;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Evm;

namespace Walrus.Client.Ledger;

/// <summary>A gateway or storage node from which a ledger is copied. Its responses are not verified.</summary>
internal sealed class LedgerSource(HttpClient http)
{
    /// <summary>The error reason for blocks that predate the snapshot at which the source's journal begins.</summary>
    public const string NotKept = "BLOCK_NOT_KEPT";

    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    public Uri Url => http.BaseAddress!;

    public LedgerClient Ledger { get; } = new(http);

    /// <summary>Creates a source for a storage node. If the node has a network key, the server must prove that it holds the key.</summary>
    public static LedgerSource OfNode(IStorageNodeConnector connector, Uri url, ReadOnlyMemory<byte> networkKey)
    {
        if (!networkKey.IsEmpty)
            url = new UriBuilder(url) { Scheme = Uri.UriSchemeHttps }.Uri;
        return new(new HttpClient(connector.HandlerFor(url, networkKey), disposeHandler: false) { BaseAddress = url, Timeout = Timeout });
    }

    /// <summary>Gets blocks, starting at a height. If that is the next block to be produced, the source waits for it.</summary>
    /// <exception cref="LedgerApiException">The source is unreachable or rejected the request. Every method can throw this.</exception>
    public Task<BlockRange> GetBlocksAsync(ulong from, int limit, TimeSpan wait, CancellationToken cancellationToken) =>
        Ledger.GetBcsAsync<BlockRange>(
            LedgerClient.Path($"/v1/ledger/blocks?from={from}&limit={limit}&wait={(int)wait.TotalSeconds}"), cancellationToken);

    /// <summary>Gets the header of the source's last block.</summary>
    public async Task<BlockHeader> GetHeadAsync(CancellationToken cancellationToken) =>
        (await GetBlocksAsync(long.MaxValue, limit: 1, TimeSpan.Zero, cancellationToken).ConfigureAwait(false)).Head;

    /// <summary>Gets the committee's nodes and their addresses.</summary>
    public Task<ImmutableArray<LedgerMember>> GetMembersAsync(CancellationToken cancellationToken) =>
        Ledger.GetJsonAsync("/v1/ledger/members", static json => ApiJson.Read<LedgerInfoBody>(json).ToInfo().Members, cancellationToken);

    /// <summary>Gets the committee's certificate for the newest snapshot that the source offers.</summary>
    public Task<Certificate> GetSnapshotCertificateAsync(CancellationToken cancellationToken) =>
        Ledger.GetBcsAsync<Certificate>("/v1/ledger/snapshot", cancellationToken);

    /// <summary>Gets the node's own signature for the snapshot at a height.</summary>
    public Task<SignedMessage> GetSnapshotSignatureAsync(ulong height, CancellationToken cancellationToken) =>
        Ledger.GetBcsAsync<SignedMessage>(LedgerClient.Path($"/v1/ledger/snapshots/{height}/signature"), cancellationToken);

    /// <summary>
    /// Gets the node's signature for a storage statement. The request is pre-encoded, because all members get the same one.
    /// </summary>
    public Task<SignedMessage> SignStatementAsync(byte[] request, CancellationToken cancellationToken) =>
        Ledger.PostAsync<SignedMessage>(StatementRequest.Route, request, cancellationToken);

    /// <summary>Starts to download the snapshot at a height. The caller disposes the response.</summary>
    public async Task<HttpResponseMessage> OpenSnapshotAsync(ulong height, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, LedgerClient.Path($"/v1/ledger/snapshots/{height}"));
        return await Ledger.SendAsync(request, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Starts to download the evidence of locks in the source's dropped blocks. The caller disposes the response.</summary>
    public async Task<HttpResponseMessage> OpenLockEvidenceAsync(CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, "/v1/ledger/locks");
        return await Ledger.SendAsync(request, cancellationToken).ConfigureAwait(false);
    }
}

/// <summary>The response to <c>GET /v1/ledger/blocks</c>. BCS: <c>head ‖ blocks</c>.</summary>
/// <param name="Head">The header of the source's last block.</param>
/// <param name="Blocks">Consecutive blocks. Empty if the source has not reached the requested height.</param>
internal sealed record BlockRange(BlockHeader Head, ImmutableArray<Block> Blocks) : IBcs<BlockRange>
{
    /// <summary>The maximum number of blocks in one response.</summary>
    public const int MaxBlocks = 1000;

    private const int MinBlockBytes = 200;

    public void Write(BcsWriter writer)
    {
        writer.Value(Head);
        writer.Vector(Blocks);
    }

    public static BlockRange Read(ref BcsReader reader) => new(BlockHeader.Read(ref reader), [.. reader.Vector(Block.Read, MinBlockBytes)]);
}
