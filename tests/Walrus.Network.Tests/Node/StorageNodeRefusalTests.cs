using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Recovery;
using Walrus.Core.Signatures;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Support;
using Walrus.Node.Http;
using Walrus.Node.Pending;

namespace Walrus.Network.Tests.Node;

/// <summary>Tests the status, domain and message of every error reason in the protocol (HTTP API 2.1, 7).</summary>
[Collection(NodeCollection.Name)]
public sealed class StorageNodeRefusalTests(NodeFixture fixture)
{
    private const string Invalid = "INVALID_ARGUMENT";
    private const string Failed = "FAILED_PRECONDITION";
    private static readonly BlobId First = new(new byte[32]);

    public static IEnumerable<TheoryDataRow> Reasons =>
        Enum.GetValues<StorageNodeReason>().Select(static value => new TheoryDataRow(value));

    private BlobId Old => fixture.Old.Id;

    private SliverPairIndex Mine => fixture.PairOf(fixture.Member, fixture.Old);

    private SliverPairIndex Theirs => fixture.PairOf(fixture.Stranger, fixture.Old);

    [Theory, Scenario]
    [MemberData(nameof(Reasons))]
    internal Task Every_error_reason_produces_the_documented_response(StorageNodeReason reason) => reason switch
    {
        StorageNodeReason.NotRegistered => NotRegisteredAsync(),
        StorageNodeReason.MetadataNotFound => MetadataNotFoundAsync(),
        StorageNodeReason.InvalidMetadata => InvalidMetadataAsync(),
        StorageNodeReason.InvalidBlob => InvalidBlobAsync(),
        StorageNodeReason.UnsupportedEncodingType => UnsupportedEncodingTypeAsync(),
        StorageNodeReason.InvalidContentType => InvalidContentTypeAsync(),
        StorageNodeReason.ForbiddenBlob => GetAsync(
            NodeApi.Metadata(fixture.Denied.Id), 451, "UNAVAILABLE_FOR_LEGAL_REASONS",
            "FORBIDDEN_BLOB", $"blob {fixture.Denied.Id} is blocked"),
        StorageNodeReason.SliverNotFound => SliverNotFoundAsync(),
        StorageNodeReason.IndexOutOfRange => GetAsync(
            NodeApi.Sliver(Old, new SliverPairIndex(10), Axis.Primary), 400, Invalid, "INDEX_OUT_OF_RANGE",
            "sliver pair 10 is out of range: the network has 10 shards"),
        StorageNodeReason.ShardNotAssigned => GetAsync(
            NodeApi.Sliver(Old, Theirs, Axis.Primary), 400, Failed, "SHARD_NOT_ASSIGNED",
            $"shard {fixture.Parameters.ShardOf(Theirs, Old)} is not assigned to this node"),
        StorageNodeReason.InvalidSliver => InvalidSliverAsync(),
        StorageNodeReason.SliverIndexMismatch => SliverIndexMismatchAsync(),
        StorageNodeReason.MissingSlivers => MissingSliversAsync(),
        StorageNodeReason.SymbolNotPresentAtShards => GetAsync(
            Recovery($"id={Theirs}-{fixture.Parameters.SliverOf(Theirs, Axis.Secondary)}"), 400, Failed, "SYMBOL_NOT_PRESENT_AT_SHARDS",
            $"no shard of this node provides these symbols of blob {Old}"),
        StorageNodeReason.InvalidFilter => GetAsync(
            Recovery("id=1-2&targetSliver=1&targetType=primary"), 400, Invalid, "INVALID_FILTER",
            "the request may name symbols (id) or a target sliver (targetSliver and targetType), not both"),
        StorageNodeReason.NoSymbolsSpecified => NoSymbolsSpecifiedAsync(),
        StorageNodeReason.NoTargetSliversSpecified => GetAsync(
            $"/v1/blobs/{Old}/decodingSymbols?targetType=primary", 400, Invalid,
            "NO_TARGET_SLIVERS_SPECIFIED", "the request names no target slivers"),
        StorageNodeReason.RecoverySymbolOutOfRange => GetAsync(
            Recovery("id=10-0"), 400, Invalid, "RECOVERY_SYMBOL_OUT_OF_RANGE", "symbol 10-0 is out of range: the network has 10 shards"),
        StorageNodeReason.Unavailable => UnavailableAsync(),
        StorageNodeReason.InvalidProof => InvalidProofAsync(),
        StorageNodeReason.RequestUnauthorized => SyncAsync(
            SyncRequest, fixture.Stranger, 403, "PERMISSION_DENIED", "REQUEST_UNAUTHORIZED",
            $"the sender does not own shard {SyncRequest.Shard} in epoch 3"),
        StorageNodeReason.SliverCountExceedsLimit => SyncAsync(
            SyncRequest with { SliverCount = 1001 }, fixture.Member, 400, Invalid, "SLIVER_COUNT_EXCEEDS_LIMIT",
            "the request asks for 1001 slivers; at most 1000 are allowed"),
        StorageNodeReason.MessageVerificationFailed => MessageVerificationFailedAsync(),
        StorageNodeReason.InvalidEpoch => SyncAsync(
            SyncRequest with { Epoch = new Epoch(2) }, fixture.Member, 400, Failed, "INVALID_EPOCH",
            "the request is for epoch 2, this node is in epoch 3", """{"request_epoch":"2","server_epoch":"3"}"""),
        StorageNodeReason.InternalError => InternalErrorAsync(),
        StorageNodeReason.CacheSaturated => CacheSaturatedAsync(),
        StorageNodeReason.SliverTooLarge => SliverTooLargeAsync(),
        // Clients map an unknown reason to this value.
        StorageNodeReason.Other => Task.Run(() => Assert.Equal(StorageNodeReason.Other, StorageNodeReasons.Parse("A_REASON_OF_TOMORROW"))),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "No refusal shows this reason."),
    };

    private SyncShardRequest SyncRequest => new(fixture.Member.Shards[0], Axis.Primary, First, 10, fixture.Committee.Epoch);

    private string Recovery(string query) => $"/v1/blobs/{Old}/recoverySymbols?{query}";

    private async Task GetAsync(string path, int code, string status, string reason, string message)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.GetAsync(path)).AssertRefused(code, status, reason, message);
    }

    private async Task PutAsync(string path, byte[] body, int code, string status, string reason, string message)
    {
        using NodeApi api = fixture.Api(fixture.Member);
        (await api.PutAsync(path, body)).AssertRefused(code, status, reason, message);
    }

    private Task NotRegisteredAsync()
    {
        TestBlob blob = fixture.NewBlob();
        return PutAsync(NodeApi.Metadata(blob.Id), blob.MetadataBytes, 400, Failed, "NOT_REGISTERED", $"blob {blob.Id} is not registered");
    }

    private async Task MetadataNotFoundAsync()
    {
        TestBlob blob = fixture.NewBlob();
        await GetAsync(NodeApi.Metadata(blob.Id), 404, "NOT_FOUND", "METADATA_NOT_FOUND", $"this node has no metadata of blob {blob.Id}");
        await fixture.RegisterAsync(blob);
        SliverPairIndex pair = fixture.PairOf(fixture.Member, blob);
        await PutAsync(
            NodeApi.Sliver(blob.Id, pair, Axis.Primary), blob.SliverBytes(pair, Axis.Primary), 400, Failed, "METADATA_NOT_FOUND",
            $"the metadata of blob {blob.Id} must be stored before its slivers");
    }

    private async Task InvalidMetadataAsync()
    {
        TestBlob blob = fixture.NewBlob(), other = fixture.NewBlob();
        await fixture.RegisterAsync(blob);
        await PutAsync(
            NodeApi.Metadata(blob.Id), other.MetadataBytes, 400, Invalid, "INVALID_METADATA",
            $"The metadata belongs to blob {other.Id}, not to {blob.Id}.");
    }

    private async Task InvalidBlobAsync()
    {
        TestBlob blob = fixture.NewBlob();
        await fixture.RegisterAsync(blob);
        InvalidBlobIdMessage statement = new(blob.Id);
        await fixture.Network.Holder.SubmitAsync(new Walrus.Ledger.Commands.InvalidateBlobId(fixture.Certify(statement)));
        await PutAsync(
            NodeApi.Metadata(blob.Id), blob.MetadataBytes, 400, Failed, "INVALID_BLOB", $"blob {blob.Id} was found to be inconsistent");
    }

    private async Task UnsupportedEncodingTypeAsync()
    {
        TestBlob blob = fixture.NewBlob();
        await fixture.RegisterAsync(blob);
        byte[] retired = blob.MetadataBytes;
        retired[1] = 0;
        await PutAsync(
            NodeApi.Metadata(blob.Id), retired, 400, Invalid, "UNSUPPORTED_ENCODING_TYPE",
            "encoding type 0 is not supported: the network uses RS2 (1), compact (64) and balanced (65)");
    }

    private async Task InvalidContentTypeAsync()
    {
        TestBlob blob = fixture.NewBlob();
        await fixture.RegisterAsync(blob);
        await PutAsync(
            NodeApi.Metadata(blob.Id), [7], 400, Invalid, "INVALID_CONTENT_TYPE",
            "the body is not blob metadata in BCS: 7 is not a known version of blob metadata.");
    }

    private async Task SliverNotFoundAsync()
    {
        TestBlob blob = fixture.NewBlob();
        await fixture.RegisterAsync(blob);
        SliverPairIndex pair = fixture.PairOf(fixture.Member, blob);
        await GetAsync(
            NodeApi.Sliver(blob.Id, pair, Axis.Secondary), 404, "NOT_FOUND", "SLIVER_NOT_FOUND",
            $"this node has no secondary sliver of pair {pair} of blob {blob.Id}");
    }

    private async Task InvalidSliverAsync()
    {
        TestBlob blob = await fixture.WithMetadataAsync();
        SliverPairIndex pair = fixture.PairOf(fixture.Member, blob);
        await PutAsync(
            NodeApi.Sliver(blob.Id, pair, Axis.Primary), [], 400, Invalid, "INVALID_SLIVER",
            "the body is not a sliver in BCS: The value is truncated: 1 bytes wanted at byte 0, 0 left.");
    }

    private async Task SliverIndexMismatchAsync()
    {
        TestBlob blob = await fixture.WithMetadataAsync();
        SliverPairIndex pair = fixture.PairOf(fixture.Member, blob), other = fixture.PairOf(fixture.Stranger, blob);
        await PutAsync(
            NodeApi.Sliver(blob.Id, pair, Axis.Primary), blob.SliverBytes(other, Axis.Primary), 400, Invalid, "SLIVER_INDEX_MISMATCH",
            $"the sliver has index {other}; the primary sliver of pair {pair} has index {pair}");
    }

    private async Task MissingSliversAsync()
    {
        TestBlob blob = await fixture.WithMetadataAsync();
        await GetAsync(
            $"/v1/blobs/{blob.Id}/confirmation/permanent", 400, Failed, "MISSING_SLIVERS",
            $"this node does not have all of its slivers of blob {blob.Id} yet");
    }

    /// <summary>
    /// Triggers NO_SYMBOLS_SPECIFIED with an in-process call, because the HTTP API rejects an empty query before it reaches the service.
    /// </summary>
    private async Task NoSymbolsSpecifiedAsync()
    {
        await using ServedNode node = await ServedNode.StartAsync(fixture.NodeOf(fixture.Member));
        RequestDelegate asked = new RefusalGuard(NullLogger.Instance).Around(
            async context =>
                (await node.Service.GetRecoverySymbolsAsync(Old, new SymbolFilter.Cells([], null), context.RequestAborted)).Dispose());
        DefaultHttpContext http = new();
        using MemoryStream body = new();
        http.Response.Body = body;
        await asked(http);
        NodeAnswer answer = new(http.Response.StatusCode, new("application/json"), null, body.ToArray());
        answer.AssertRefused(400, Invalid, "NO_SYMBOLS_SPECIFIED", "the request names no symbols");
        (await node.Api.GetAsync($"/v1/blobs/{Old}/recoverySymbols"))
            .AssertPlainText(400, "Failed to deserialize query string: expected id, or targetSliver with targetType");
    }

    private async Task UnavailableAsync()
    {
        await using ServedNode node =
            await ServedNode.StartAsync(fixture.NodeOf(fixture.Member), new StorageNodeApiOptions { SymbolRequests = 0 });
        (await node.Api.GetAsync(Recovery("id=1-2"))).AssertRefused(
            503, "UNAVAILABLE", "UNAVAILABLE", "this node is already serving 0 such requests; please try again later");
    }

    private async Task InvalidProofAsync()
    {
        using NodeApi api = fixture.Api(fixture.Member);
        InconsistencyProof honest = new(Axis.Primary, new SliverIndex(2), fixture.Old.SymbolsOf(new SliverIndex(2), Axis.Primary));
        (await api.PostAsync($"/v1/blobs/{Old}/inconsistencyProof/primary", honest.ToBytes())).AssertRefused(
            400, Invalid, "INVALID_PROOF", "The symbols decode to the Primary sliver that the metadata says.");
    }

    private async Task MessageVerificationFailedAsync()
    {
        using NodeApi api = fixture.Api(fixture.Member);
        BlsSecretKey key = fixture.LocalOf(fixture.Member).ProtocolKey, stranger = fixture.LocalOf(fixture.Stranger).ProtocolKey;
        SignedMessage forged = SignedMessage.Sign(stranger, fixture.Committee.Epoch, SyncRequest);
        (await api.PostAsync("/v1/migrate/sync_shard", BcsFormat.ToBytes(forged), Header(key))).AssertRefused(
            400, Invalid, "MESSAGE_VERIFICATION_FAILED", $"The message is not signed by {key.PublicKey}.");
    }

    private async Task SyncAsync(
        SyncShardRequest request, Walrus.Client.Committees.CommitteeMember sender, int code,
        string status, string reason, string message, string metadata = "{}")
    {
        using NodeApi api = fixture.Api(fixture.Member);
        BlsSecretKey key = fixture.LocalOf(sender).ProtocolKey;
        byte[] body = BcsFormat.ToBytes(SignedMessage.Sign(key, request.Epoch, request));
        (await api.PostAsync("/v1/migrate/sync_shard", body, Header(key))).AssertRefused(code, status, reason, message, metadata);
    }

    private async Task InternalErrorAsync()
    {
        await using ServedNode node = await ServedNode.StartAsync(fixture.NodeOf(fixture.Member));
        node.Store.Before = static _ => throw new InvalidOperationException("a secret of the inside");
        NodeAnswer answer = await node.Api.GetAsync(NodeApi.Metadata(Old));
        Assert.Equal(500, answer.Code);
        Assert.Matches(
            """^{"error":{"status":"INTERNAL","code":500,"message":"an internal server error occurred","details":\[{"@type":"ErrorInfo","reason":"INTERNAL_ERROR","domain":"global","metadata":{}},{"@type":"DebugInfo","stackEntries":\[\],"detail":"TraceID: [^"]+"}\]}}$""",
            answer.Text);
        Assert.StartsWith($"Error: GET {NodeApi.Metadata(Old)} failed", Assert.Single(node.Log), StringComparison.Ordinal);
    }

    private async Task CacheSaturatedAsync()
    {
        TestBlob blob = fixture.NewBlob();
        await using ServedNode node = await KeepingAsync(new PendingUploadOptions { Blobs = 0 });
        (await node.Api.PutAsync($"{NodeApi.Metadata(blob.Id)}?pending=true", blob.MetadataBytes)).AssertRefused(
            400, Failed, "CACHE_SATURATED", "this node cannot buffer more uploads of unregistered blobs; register the blob first");
    }

    private async Task SliverTooLargeAsync()
    {
        TestBlob blob = fixture.NewBlob();
        await using ServedNode node = await KeepingAsync(new PendingUploadOptions { LongestSliver = 9 });
        Assert.Equal(202, (await node.Api.PutAsync($"{NodeApi.Metadata(blob.Id)}?pending=true", blob.MetadataBytes)).Code);
        SliverPairIndex pair = fixture.PairOf(fixture.Member, blob);
        (await node.Api.PutAsync($"{NodeApi.Sliver(blob.Id, pair, Axis.Primary)}?pending=true", new byte[10])).AssertRefused(
            400, Invalid, "SLIVER_TOO_LARGE", "a sliver of 10 bytes cannot be buffered before registration: the limit is 9");
    }

    private Task<ServedNode> KeepingAsync(PendingUploadOptions pending) =>
        ServedNode.StartAsync(fixture.NodeOf(fixture.Member), pending: pending with { Retention = TimeSpan.FromMinutes(1) });

    private static string Header(BlsSecretKey key) => Convert.ToBase64String(key.PublicKey.Bytes.Span);
}
