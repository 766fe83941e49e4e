using Microsoft.Extensions.Time.Testing;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Gateway.Development;
using Walrus.Network.Support.Node.Support;
using Walrus.Network.Tests.Node.Support;
using Walrus.Node;
using Walrus.Node.Http;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Operations.Time;
using Walrus.Testing;

namespace Walrus.Network.Tests.Node.Http;

/// <summary>Tests requests that transfer several slivers. The bodies are built here from the documented format.</summary>
[Collection(NodeCollection.Name)]
public sealed class BundleRouteTests(NodeFixture fixture) : IDisposable
{
    private readonly NodeApi _api = fixture.Api(fixture.Member);

    public void Dispose() => _api.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task One_request_stores_a_bundle_and_returns_the_confirmation(bool deletable)
    {
        TestBlob blob = fixture.NewBlob();
        ObjectId registered = await fixture.RegisterAsync(blob, deletable);
        string path = $"{Path(blob)}?confirm={(deletable ? registered : "permanent")}";
        NodeAnswer first = await _api.PutAsync(path, Whole(blob)), again = await _api.PutAsync(path, Whole(blob));
        Assert.Equal((201, 200, first.Data), (first.Code, again.Code, again.Data));
        StorageConfirmation confirmation = new(blob.Id, new BlobPersistence(deletable ? registered : null));
        SignedMessage expected = SignedMessage.Sign(fixture.LocalOf(fixture.Member).ProtocolKey, fixture.Committee.Epoch, confirmation);
        Assert.Equal(expected.Signature.ToArray(), first.Signed.Signature.ToArray());
        foreach (SliverPairIndex pair in Pairs(blob))
            Assert.Equal(blob.SliverBytes(pair, Axis.Secondary), (await _api.GetAsync(NodeApi.Sliver(blob.Id, pair, Axis.Secondary))).Body);
    }

    [Fact]
    public async Task A_blob_is_confirmed_only_when_the_node_has_all_its_slivers()
    {
        TestBlob blob = fixture.NewBlob();
        (await _api.PutAsync(Path(blob), Whole(blob))).AssertRefused(400, "NOT_REGISTERED");
        await fixture.RegisterAsync(blob);
        Assert.Equal("{}", (await _api.PutAsync(Path(blob), Metadata(blob))).Data);
        (await _api.PutAsync($"{Path(blob)}?confirm=permanent", Entries(blob, Axis.Primary, Pairs(blob))))
            .AssertRefused(400, "MISSING_SLIVERS");
        Assert.Equal(201, (await _api.PutAsync($"{Path(blob)}?confirm=permanent", Entries(blob, Axis.Secondary, Pairs(blob)))).Code);
    }

    [Fact]
    public async Task Sliver_hashing_is_skipped_only_for_in_process_connections()
    {
        TestBlob blob = fixture.NewBlob();
        await fixture.RegisterAsync(blob);
        byte[] wrong = Whole(blob), misshapen = [.. Metadata(blob), .. Entries(fixture.NewBlob(100), Axis.Primary, Pairs(blob))];
        wrong[^5] ^= 1;
        using NodeApi own = fixture.InProcessApi(fixture.Member);

        (string, string)[] asOwn = [("Host", fixture.Member.Url.Authority), ("X-Forwarded-For", "127.0.0.1")];
        NodeAnswer overSocket = await _api.SendAsync(HttpMethod.Put, Path(blob), new ByteArrayContent(wrong), headers: asOwn);
        overSocket.AssertRefused(400, "INVALID_SLIVER");
        (await own.PutAsync(Path(blob), misshapen)).AssertRefused(400, "INVALID_SLIVER");
        Assert.Equal(201, (await own.PutAsync(Path(blob), wrong)).Code);
    }

    [Fact]
    public async Task An_invalid_bundle_is_rejected_and_nothing_is_stored()
    {
        TestBlob blob = fixture.NewBlob();
        await fixture.RegisterAsync(blob);
        byte[] good = Whole(blob), primaries = Entries(blob, Axis.Primary, Pairs(blob));
        (byte[] Body, string Reason, string Cause)[] cases =
        [
            ([], "INVALID_SLIVER", "empty"),
            ([2, 0], "INVALID_SLIVER", "empty"),
            (good[..^1], "INVALID_SLIVER", "truncated"),
            ([.. good, 0, 0xff, 0xff, 0xff, 0xff, 0x07], "INVALID_SLIVER", "truncated"),
            ([.. good, .. Metadata(blob)], "INVALID_SLIVER", "not an axis"),
            ([.. good, .. primaries], "INVALID_SLIVER", "twice"),
            ([.. good[..^1], 0xff], "INVALID_SLIVER", "out of range"),
            ([.. good[..^5], (byte)~good[^5], .. good[^4..]], "INVALID_SLIVER", "do not match"),
            ([.. Metadata(blob), .. Entries(fixture.NewBlob(100), Axis.Primary, Pairs(blob))], "INVALID_SLIVER", "length is wrong"),
            ([.. good, .. Entries(blob, Axis.Primary, fixture.PairOf(fixture.Stranger, blob))], "SHARD_NOT_ASSIGNED", "not assigned"),
            ([.. Metadata(fixture.Old), .. Entries(fixture.Old, Axis.Primary, Pairs(blob))], "INVALID_METADATA", "belongs to blob"),
            (primaries, "METADATA_NOT_FOUND", "before its slivers"),
        ];
        foreach ((byte[] body, string reason, string cause) in cases)
        {
            NodeAnswer answer = await _api.PutAsync($"{Path(blob)}?confirm=permanent", body);
            answer.AssertRefused(400, reason);
            Assert.Contains(cause, answer.Text, StringComparison.Ordinal);
        }

        Assert.Empty(fixture.NodeOf(fixture.Member).Store.ListSlivers(blob.Id));
        Assert.False(fixture.NodeOf(fixture.Member).Store.ContainsMetadata(blob.Id));
    }

    [Fact]
    public async Task A_read_returns_the_held_slivers_in_the_requested_order()
    {
        TestBlob blob = fixture.Old;
        SliverPairIndex[] pairs = Pairs(blob);
        NodeAnswer answer = await ReadAsync(blob, pairs[1], fixture.PairOf(fixture.Stranger, blob), pairs[0], pairs[1]);
        Assert.Equal(Entries(blob, Axis.Primary, pairs[1], pairs[0]), answer.Body);
    }

    [Fact]
    public async Task Invalid_bundle_reads_are_rejected_with_the_matching_reason()
    {
        (await ReadAsync(fixture.Old, fixture.PairOf(fixture.Stranger, fixture.Old))).AssertRefused(404, "SLIVER_NOT_FOUND");
        (await ReadAsync(fixture.Ended, Pairs(fixture.Ended))).AssertRefused(404, "SLIVER_NOT_FOUND");
        (await ReadAsync(fixture.Denied, Pairs(fixture.Denied))).AssertRefused(451, "FORBIDDEN_BLOB");
        (await ReadAsync(fixture.Old, new SliverPairIndex(fixture.Parameters.Shards))).AssertRefused(400, "INDEX_OUT_OF_RANGE");
        (await ReadAsync(fixture.Old, new SliverPairIndex[513])).AssertRefused(400, "SLIVER_COUNT_EXCEEDS_LIMIT");
    }

    [Theory]
    [InlineData("GET", "pairs=1", "type is missing")]
    [InlineData("GET", "type=primary", "pairs is not a comma-separated list of 16-bit numbers")]
    [InlineData("GET", "type=primary&pairs=1,65536", "pairs is not a comma-separated list of 16-bit numbers")]
    [InlineData("PUT", "confirm=true", "confirm is neither permanent nor the id of one object")]
    public async Task A_malformed_query_is_refused(string method, string query, string cause) =>
        (await _api.SendAsync(new HttpMethod(method), $"{Path(fixture.Old)}?{query}"))
            .AssertPlainText(400, $"Failed to deserialize query string: {cause}");

    [Theory]
    [InlineData(Axis.Primary, "0")]
    [InlineData(Axis.Primary, "1,2,3")]
    [InlineData(Axis.Secondary, "3,0,3")]
    public async Task Symbols_of_held_slivers_are_returned_in_ascending_order(Axis axis, string symbols)
    {
        TestBlob blob = fixture.Old;
        SliverPairIndex[] held = [Pairs(blob)[1], Pairs(blob)[0]];
        string pairs = $"{held[0]},{fixture.PairOf(fixture.Stranger, blob)},{held[1]}";
        IEnumerable<int> positions = symbols.Split(',').Select(static text => text[0] - '0').Distinct().Order();
        IEnumerable<byte> expected =
            from pair in held
            let sliver = Walrus.Core.Slivers.Sliver.FromBytes(Entries(blob, axis, pair).AsMemory(1), axis)
            from value in ((byte[])[(byte)pair.Value, 0]).Concat(positions.SelectMany(
                position => sliver.Data.Slice(position * sliver.SymbolSize, sliver.SymbolSize).ToArray()))
            select value;
        Assert.Equal(expected, (await ReadSymbolsAsync(blob, pairs, symbols, axis)).Body);
    }

    [Fact]
    public async Task Invalid_symbol_reads_are_rejected_with_the_matching_reason()
    {
        string held = $"{Pairs(fixture.Old)[0]}";
        (await ReadSymbolsAsync(fixture.Old, held, $"{fixture.Parameters.SecondarySymbols}"))
            .AssertRefused(400, "RECOVERY_SYMBOL_OUT_OF_RANGE");
        (await ReadSymbolsAsync(fixture.Old, held, ""))
            .AssertPlainText(400, "Failed to deserialize query string: symbols is not a comma-separated list of 16-bit numbers");
        (await ReadSymbolsAsync(fixture.Old, $"{fixture.PairOf(fixture.Stranger, fixture.Old)}")).AssertRefused(404, "SLIVER_NOT_FOUND");
        (await ReadSymbolsAsync(fixture.Ended, $"{Pairs(fixture.Ended)[0]}")).AssertRefused(404, "SLIVER_NOT_FOUND");
        (await ReadSymbolsAsync(fixture.Denied, $"{Pairs(fixture.Denied)[0]}")).AssertRefused(451, "FORBIDDEN_BLOB");
    }

    [Fact]
    public async Task An_oversized_body_is_rejected()
    {
        NodeAnswer answer = await _api.SendAsync(
            HttpMethod.Put, Path(fixture.Old), new ByteArrayContent(new byte[(4 << 20) + 1]), headers: ("Expect", "100-continue"));
        answer.AssertPlainText(413, "the request body exceeds the limit of 4194304 bytes");
    }

    [Fact, Scenario]
    public async Task A_storage_challenge_pauses_reads()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, Silos = 1, Seed = 84 });
        BlobId blob = (await network.Client.StoreAsync(TestBlob.BytesOf(84, 100), epochs: 5)).BlobId;
        DateTimeOffset start =
            DateTimeOffset.FromUnixTimeMilliseconds((long)network.Ledger.Read(static machine => machine.ChallengeSchedule!.PauseMs(0)));
        await network.Clock.AdvanceAsync(start.AddMinutes(-1) - network.Clock.Read().Now, TestContext.Current.CancellationToken);
        FakeTimeProvider time = new();
        await using ServedNode node =
            await ServedNode.StartAsync(network.Nodes[0], pause: new ReadPause(network.Ledger, new NetworkClock(time, start)));
        Task read = ((IBundleNode)node.Service)
            .GetBundleAsync(blob, Axis.Primary, [new SliverPairIndex(0)], TestContext.Current.CancellationToken).AsTask();
        Task symbols = ((IBundleNode)node.Service)
            .GetSymbolsAsync(new(blob, Axis.Primary, [default], [default]), TestContext.Current.CancellationToken).AsTask();
        time.Advance(TimeSpan.FromSeconds(10));
        foreach (Task held in (Task[])[read, symbols])
            Assert.Contains("paused", (await Assert.ThrowsAsync<StorageNodeRefusalException>(() => held)).Message);
    }

    [Fact]
    public async Task Injected_faults_apply_to_bundle_routes()
    {
        TestBlob blob = fixture.Old;
        try
        {
            await fixture.NodeOf(fixture.Member).InjectAsync(new NodeFault(NodeFaultKind.Lie));
            byte[] told = (await ReadAsync(blob, Pairs(blob))).Body;
            Assert.Single(told.Zip(Entries(blob, Axis.Primary, Pairs(blob))), static bytes => bytes.First != bytes.Second);
            await fixture.NodeOf(fixture.Member).InjectAsync(new NodeFault(NodeFaultKind.RefuseWrites));
            (await _api.PutAsync(Path(blob), Whole(blob))).AssertRefused(503, "UNAVAILABLE");
        }
        finally
        {
            await fixture.NodeOf(fixture.Member).InjectAsync(new NodeFault(NodeFaultKind.None));
        }
    }

    [Theory, InlineData("0"), InlineData("-2"), InlineData("65536"), InlineData("65534")]
    public async Task An_invalid_or_excessive_symbol_size_is_rejected(string size) =>
        Assert.Equal(400, (await ReadSymbolsAsync(fixture.Old, $"{Pairs(fixture.Old)[0]}", $"0&symbol_size={size}")).Code);

    private static string Path(TestBlob blob) => $"/v1/blobs/{blob.Id}/slivers/bundle";

    private Task<NodeAnswer> ReadAsync(TestBlob blob, params SliverPairIndex[] pairs) =>
        _api.GetAsync($"{Path(blob)}?type=primary&pairs={string.Join(',', pairs)}");

    private Task<NodeAnswer> ReadSymbolsAsync(TestBlob blob, string pairs, string symbols = "0", Axis axis = Axis.Primary) =>
        _api.GetAsync($"/v1/blobs/{blob.Id}/slivers/symbols?type={(axis == Axis.Primary ? "primary" : "secondary")}"
            + $"&pairs={pairs}&symbols={symbols}");

    private SliverPairIndex[] Pairs(TestBlob blob) => [.. fixture.Committee.PairsOf(fixture.Member, blob.Id)];

    private byte[] Whole(TestBlob blob) =>
        [.. Metadata(blob), .. Entries(blob, Axis.Primary, Pairs(blob)), .. Entries(blob, Axis.Secondary, Pairs(blob))];

    private static byte[] Entries(TestBlob blob, Axis axis, params SliverPairIndex[] pairs) =>
        [.. pairs.SelectMany(pair => blob.SliverBytes(pair, axis).Prepend(axis == Axis.Primary ? (byte)0 : (byte)1))];

    private static byte[] Metadata(TestBlob blob)
    {
        BcsWriter writer = new();
        writer.U8(2);
        writer.Bytes(blob.MetadataBytes);
        return writer.ToArray();
    }
}
