using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Walrus.Core.Identifiers;
using Walrus.Testing;

namespace Walrus.Network.Tests.Packages.Client;

public sealed class WalrusClientTests(NetworkFixture fixture) : NetworkTest(fixture)
{
    public static MatrixTheoryData<bool, bool> Modes => new([false, true], [false, true]);

    [Fact]
    public async Task An_exhausted_stream_is_rejected_and_a_failed_upload_restores_the_stream_position()
    {
        using WalrusClient walrus = Network.CreateClient(Options(false));
        using WalrusClient failing = Intercept(Options(false), static async (request, forward) =>
        {
            if (request.Method != HttpMethod.Put)
                return await forward();
            await request.Content!.CopyToAsync(Stream.Null);
            throw new HttpRequestException("The connection was reset.");
        });
        using MemoryStream content = new(NewBytes()) { Position = 10 };

        await FailsAsync(WalrusError.Unavailable, failing.StoreAsync(content));
        Assert.Equal(990, (await walrus.StoreAsync(content)).Size);
        Assert.Contains("at its end", (await Assert.ThrowsAsync<ArgumentException>(() => walrus.StoreAsync(content))).Message);
        await Assert.ThrowsAsync<ArgumentException>(() => walrus.StoreQuiltAsync([new("a", content)]));
    }

    [Theory, Scenario, MemberData(nameof(Modes))]
    public async Task Blobs_and_quilt_files_can_be_read_from_any_position(bool verifies, bool encrypts)
    {
        using WalrusClient walrus =
            Network.CreateClient(Options(verifies) with { Encryption = encrypts ? EncryptionKey.Generate() : null });
        byte[] bytes = NewBytes(300_000);
        WalrusBlob blob = await walrus.StoreAsync(Unseekable(bytes));
        WalrusBlob empty = await walrus.StoreAsync(Unseekable([]));
        WalrusQuilt quilt =
            await walrus.StoreQuiltAsync([new("ü/b", new MemoryStream([7, .. bytes]) { Position = 1 }), new("a", new MemoryStream())]);

        Assert.Empty(await ReadAllAsync(walrus.OpenReadAsync(empty.BlobId)));
        Assert.Empty(await ReadAllAsync(walrus.OpenReadAsync(quilt.Files["a"])));
        foreach (Stream stream in new[] { await walrus.OpenReadAsync(blob.BlobId), await walrus.OpenReadAsync(quilt.Files["ü/b"]) })
        {
            foreach (int position in new[] { 299_900, 65_500, 1 })
            {
                byte[] part = new byte[100];
                stream.Seek(position - bytes.Length, SeekOrigin.End);
                await stream.ReadExactlyAsync(part);
                Assert.Equal(bytes[position..(position + 100)], part);
            }

            stream.Position = 0;
            Assert.Equal(bytes, await ReadAllAsync(Task.FromResult(stream)));
        }
    }

    [Theory, Scenario, InlineData(false), InlineData(true)]
    public async Task An_account_can_list_extend_annotate_and_delete_its_blobs(bool verifies)
    {
        using WalrusAccount account = await Network.CreateAccountAsync();
        using WalrusClient walrus = Network.CreateClient(Options(verifies) with { Account = account });
        ulong balance = await walrus.Account.GetBalanceAsync();
        WalrusBlob[] blobs = await Task.WhenAll(
            walrus.StoreAsync(NewContent(), new() { Epochs = 2 }), walrus.StoreAsync(NewContent(), new() { Permanent = true }));
        Assert.Equal(verifies, await walrus.Account.GetBalanceAsync() < balance);
        Assert.Equal(blobs.ToHashSet(), await walrus.Account.ListBlobsAsync().ToHashSetAsync());

        WalrusBlob blob = await walrus.Account.ExtendAsync(blobs[0], 3);
        Assert.Equal(new Epoch(6), blob.EndEpoch);
        Assert.Equal(new BlobLifetime(blob.EndEpoch, new Epoch(1), IsPermanent: false), await walrus.FindAsync(blob.BlobId));
        await walrus.Account.SetAttributeAsync(blob, "content-type", "image/png");
        Assert.Equal("image/png", (await walrus.Account.GetAttributesAsync(blob))["content-type"]);

        await FailsAsync(WalrusError.Refused, walrus.Account.DeleteAsync(blobs[1]));
        await walrus.Account.DeleteAsync(blob);
        Assert.Null(await walrus.FindAsync(blob.BlobId));
        await FailsAsync(WalrusError.NotFound, walrus.OpenReadAsync(blob.BlobId));
        await walrus.WatchAsync()
            .FirstAsync(item => item.Kind == "BlobDeleted" && item.Fields.GetProperty("blobId").GetString() == $"{blob.BlobId}");
    }

    [Theory, Scenario, MemberData(nameof(Modes))]
    public async Task An_upload_is_charged_once_when_its_responses_are_lost(bool verifies, bool callerRepeats)
    {
        using WalrusAccount account = await Network.CreateAccountAsync();
        int losses = callerRepeats ? 4 : 3;
        using WalrusClient walrus = Intercept(
            Options(verifies) with { Account = account, Encryption = EncryptionKey.Generate() }, async (request, forward) =>
            {
                HttpResponseMessage answer = await forward();
                return request.Method != HttpMethod.Get && losses-- > 0 ? throw new HttpRequestException("lost") : answer;
            });
        byte[] bytes = NewBytes();
        StoreOptions options = new();
        if (callerRepeats)
        {
            WalrusException failure = await FailsAsync(WalrusError.Unavailable, walrus.StoreAsync(new MemoryStream(bytes)));
            Assert.True(failure is { IsTransient: true, MayHavePaid: true });
            options = new() { IdempotencyKey = failure.IdempotencyKey };
        }

        WalrusBlob blob = await walrus.StoreAsync(new MemoryStream(bytes), options);

        Assert.Equal(1, Registrations(blob.BlobId));
        Assert.Equal([blob], await walrus.Account.ListBlobsAsync().ToArrayAsync());
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_request_is_retried_when_its_new_connection_is_reset(bool verifies)
    {
        byte[] bytes = NewBytes();
        WalrusBlob blob = await Network.Walrus.StoreAsync(new MemoryStream(bytes));
        HashSet<string> paths = [];
        using WalrusClient walrus = Intercept(Options(verifies), (request, forward) =>
            paths.Add(request.RequestUri!.AbsolutePath) ? throw new SocketException((int)SocketError.NotConnected) : forward());

        Assert.Equal(bytes, await ReadAllAsync(walrus.OpenReadAsync(blob.BlobId)));
    }

    [Fact, Scenario]
    public async Task Large_transfers_resume_after_an_interruption()
    {
        const int Cut = 5_000_000;
        await using WalrusNetwork large = await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 31 });
        byte[] bytes = NewBytes(9_000_000);
        List<long?> uploads = [], reads = [];
        using WalrusClient walrus = Intercept(Options(false), async (request, forward) =>
        {
            if (request.Method == HttpMethod.Patch)
                uploads.Add(request.Content!.Headers.ContentLength);
            if (request.Method == HttpMethod.Patch && uploads.Count == 1)
            {
                request.Content = new ByteArrayContent(bytes, 0, Cut) { Headers = { ContentType = request.Content!.Headers.ContentType } };
                request.Headers.Remove("Upload-Complete");
                request.Headers.Add("Upload-Complete", "?0");
                await forward();
                throw new HttpRequestException("broken");
            }

            if (request.Method == HttpMethod.Get && Asks(request, "/v1/blobs/"))
                reads.Add(request.Headers.Range?.Ranges.Single().From);
            return reads.Count == 1
                ? new() { Content = new ByteArrayContent(bytes, 0, Cut) { Headers = { ContentLength = bytes.Length } } }
                : await forward();
        }, large);

        WalrusBlob blob = await walrus.StoreAsync(bytes, new() { Name = "film.mp4" });

        Assert.True(await walrus.GetPropertiesAsync(blob.ObjectId!.Value) is { Name: "film.mp4", ContentType: "video/mp4" });
        Assert.Equal(bytes, await ReadAllAsync(walrus.OpenReadAsync(blob.BlobId)));
        Assert.Equal([bytes.Length, bytes.Length - Cut], uploads);
        Assert.Equal([null, Cut], reads);
    }

    [Fact, Scenario]
    public async Task A_paid_read_succeeds_only_if_its_cost_is_within_MaxReadCost()
    {
        await using WalrusNetwork priced = await WalrusNetwork.StartAsync(new() { Nodes = 1 });
        byte[] bytes = NewBytes();
        WalrusBlob blob = await priced.Walrus.StoreAsync(new MemoryStream(bytes));
        await priced.Nodes[0].VoteAsync(priced.Ledger.Read(machine => machine.Nodes().Single().Votes) with { ReadPrice = 1000 });
        await priced.Clock.AdvanceEpochsAsync(1);
        using WalrusAccount account = await priced.CreateAccountAsync();
        using WalrusClient thrifty = priced.CreateClient(new() { Account = account, MaxReadCost = 999 }),
            payer = priced.CreateClient(new() { Account = account, MaxReadCost = 1000 });

        await FailsAsync(WalrusError.PaymentRequired, priced.Walrus.OpenReadAsync(blob.BlobId));
        Assert.False((await FailsAsync(WalrusError.PaymentRequired, thrifty.OpenReadAsync(blob.BlobId))).MayHavePaid);
        Assert.Equal(bytes, await ReadAllAsync(payer.OpenReadAsync(blob.BlobId)));
    }

    [Fact]
    public async Task An_unresponsive_gateway_times_out_and_cancellation_throws_OperationCanceledException()
    {
        using WalrusClient walrus = Intercept(Options(false) with { Timeout = TimeSpan.FromMilliseconds(10) }, (_, _) =>
            new TaskCompletionSource<HttpResponseMessage>().Task);

        Assert.False((await FailsAsync(WalrusError.Unavailable, walrus.StoreAsync(NewContent()))).MayHavePaid);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => walrus.FindAsync(default, new CancellationToken(canceled: true)));
    }

    [Fact, Scenario]
    public async Task An_upload_does_not_wait_for_stopped_nodes()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync();
        foreach (WalrusTestNode node in network.Nodes.Take(4))
            await node.StopAsync();

        // If the client waited for the stopped nodes, its four attempts would take 40 s.
        Task<WalrusBlob> store = network.Walrus.StoreAsync(NewContent()).WaitAsync(TimeSpan.FromSeconds(30));

        Assert.Contains("6 of 10 shards", (await FailsAsync(WalrusError.Unavailable, store)).Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(404, null), InlineData(404, "text/plain"), InlineData(404, "text/html"), InlineData(403, "application/xml")]
    public async Task A_response_from_another_kind_of_server_is_reported_as_not_a_gateway(int status, string? type)
    {
        using WalrusClient walrus = Intercept(Options(false), (_, _) => Task.FromResult(new HttpResponseMessage((HttpStatusCode)status)
        {
            Content = new ByteArrayContent([]) { Headers = { ContentType = type is null ? null : new(type) } },
        }));

        foreach (Task call in new Task[] { walrus.StoreAsync(NewContent()), walrus.OpenReadAsync(default(BlobId)) })
            Assert.StartsWith("http://gateway.test is not a Walrus gateway", (await FailsAsync(WalrusError.Refused, call)).Message);
    }

    [Fact]
    public async Task An_S3_endpoint_is_reported_as_not_a_gateway()
    {
        using WalrusClient walrus = new((await Network.ListenAsync()).S3!);

        foreach (Task call in
            new Task[] { walrus.StoreAsync(NewContent()), walrus.OpenReadAsync(default(BlobId)), walrus.FindAsync(default) })
            Assert.Contains("not a Walrus gateway: it responds like an S3 server", (await FailsAsync(WalrusError.Refused, call)).Message);
    }

    [Fact]
    public async Task Invalid_input_is_rejected_with_a_reason()
    {
        WalrusClient walrus = Network.Walrus;
        using WalrusAccount poor = await Network.CreateAccountAsync(balance: 0);
        using WalrusClient unfunded = Network.CreateClient(Options(true) with { Account = poor });
        (Task Call, string Cause)[] refusals =
        [
            (walrus.StoreAsync(NewContent(), new() { Epochs = 0 }), "1 to 53 epochs"),
            (walrus.StoreAsync(new MemoryStream(new byte[2_000_000])), "set Shards = 100 "),
            (walrus.StoreQuiltAsync([.. Enumerable.Range(0, 70).Select(name => new QuiltFile($"{name}", NewContent()))]),
                "set Shards = 301 "),
            (walrus.StoreAsync(Unseekable(new byte[2_000_000])), "too large"),
            (walrus.StoreQuiltAsync([new("twin", NewContent()), new("twin", NewContent())]), "twin"),
            (walrus.StoreQuiltAsync(Enumerable.Range(0, int.MaxValue).Select(name => new QuiltFile($"{name}", NewContent()))),
                "at most 6 files"),
            (unfunded.StoreAsync(NewContent()), "has no WAL"),
        ];

        foreach ((Task call, string cause) in refusals)
            Assert.Contains(cause, (await FailsAsync(WalrusError.Refused, call)).Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ArgumentException>(() => walrus.StoreAsync(NewContent(), new() { IdempotencyKey = "a\nb" }));
        Assert.Throws<ArgumentException>(() => new WalrusClient(new Uri("gateway.test:80")));
        Assert.Throws<ArgumentException>(() => Network.CreateClient(new() { TrustedGenesis = new byte[3] }));
        Assert.Throws<ArgumentException>(() => new EncryptionKey(new byte[16]));
        Assert.Throws<InvalidDataException>(() => WalrusAccount.FromFile(Path.Combine(Repository.Root, "LICENSE")));
        Assert.Throws<InvalidOperationException>(() => walrus.Account);
    }

    [Fact]
    public async Task Encryption_matches_the_test_vectors()
    {
        JsonNode vectors = JsonNode.Parse(Repository.Read("tests/vectors/encryption.json"))!;
        using WalrusClient walrus = Network.CreateClient(new() { Encryption = new(Convert.FromHexString((string)vectors["key"]!)) });
        foreach (JsonNode? vector in vectors["cases"]!.AsArray())
        {
            byte[] plain = [.. Enumerable.Range(0, (int)vector!["length"]!).Select(index => (byte)(index % 251))];
            WalrusBlob blob =
                await walrus.StoreAsync(new MemoryStream(plain), new() { IdempotencyKey = (string)vectors["idempotencyKey"]! });

            Assert.Equal((string)vector["sha256"]!, Convert.ToHexStringLower(SHA256.HashData(await Network.Client.ReadAsync(blob.BlobId))));
            Assert.Equal(plain, await ReadAllAsync(walrus.OpenReadAsync(blob.BlobId)));
        }
    }

    [Fact, Scenario]
    public async Task Decryption_fails_for_modified_truncated_or_reordered_ciphertext_or_a_wrong_key()
    {
        const int First = 36, Second = First + 65_552, Third = Second + 65_552;
        using WalrusClient walrus = Network.CreateClient(new() { Encryption = EncryptionKey.Generate() }),
            other = Network.CreateClient(new() { Encryption = EncryptionKey.Generate() });
        BlobId id = (await walrus.StoreAsync(new MemoryStream(new byte[140_000]))).BlobId;
        byte[] good = await Network.Client.ReadAsync(id);
        byte[][] damaged =
        [
            [], NewBytes(), good[..First], good[..(First + 16)], good[..Third], good[..(Third + 16)], [.. good[..^1], (byte)~good[^1]],
            [.. good[..First], .. good[Second..Third], .. good[First..Second], .. good[Third..]],
        ];

        Assert.NotEqual(id, (await walrus.StoreAsync(new MemoryStream(new byte[140_000]))).BlobId);
        await FailsAsync(WalrusError.DecryptionFailed, other.OpenReadAsync(id));
        using TemporaryFolder downloads = new();
        foreach (byte[] bytes in damaged)
        {
            BlobId stored = (await Network.Client.StoreAsync(bytes)).BlobId;
            await FailsAsync(WalrusError.DecryptionFailed, ReadAllAsync(walrus.OpenReadAsync(stored)));
            await FailsAsync(WalrusError.DecryptionFailed, walrus.ReadToFileAsync(stored, Path.Combine(downloads.Path, "copy")));
            Assert.Empty(Directory.GetFileSystemEntries(downloads.Path));
        }
    }

    private static Stream Unseekable(byte[] bytes) => PipeReader.Create(new MemoryStream(bytes)).AsStream();
}
