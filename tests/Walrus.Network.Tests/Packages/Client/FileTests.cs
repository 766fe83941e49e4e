using System.Net;
using Walrus.Core.Identifiers;
using Walrus.Testing;

namespace Walrus.Network.Tests.Packages.Client;

/// <summary>Tests storing and reading bytes and files, including their names, content types and expiration dates.</summary>
public sealed class FileTests(NetworkFixture fixture) : NetworkTest(fixture), IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public static MatrixTheoryData<bool, bool> Modes => new([false, true], [false, true]);

    private DateTimeOffset Now => Network.Clock.Read().Now;

    public void Dispose() => _folder.Dispose();

    [Theory, Scenario, MemberData(nameof(Modes))]
    public async Task A_file_keeps_its_name_and_type(bool verifies, bool owns)
    {
        using WalrusAccount? account = owns ? await Network.CreateAccountAsync() : null;
        using WalrusClient walrus = Network.CreateClient(Options(verifies) with { Account = account });

        WalrusBlob blob = await walrus.StoreFileAsync(Write("photo 1.PNG", NewBytes()));

        List<WalrusBlob> views = [blob, await walrus.GetPropertiesAsync($"{blob.ObjectId}")];
        if (owns)
            views.Add(await walrus.Account.ListBlobsAsync().SingleAsync());
        Assert.All(views, view => Assert.Equal((blob, "photo 1.PNG", "image/png"), (view, view.Name, view.ContentType)));
        using HttpResponseMessage read = await Network.Gateway.GetAsync($"/v1/blobs/by-object-id/{blob.ObjectId}");
        Assert.Equal("image/png", $"{read.Content.Headers.ContentType}");
        Assert.Equal("inline; filename=\"photo 1.PNG\"", $"{read.Content.Headers.ContentDisposition}");
    }

    [Theory]
    [InlineData("résumé 大 🦭.pdf", null, "application/pdf")]
    [InlineData("\"a\\b\"; c=%41\r\nX-Evil: 1", null, null)]
    [InlineData("=?utf-8?B?YQ==?=", "text/csv;charset=utf-8", "text/csv; charset=utf-8")]
    [InlineData(" a;b.txt ", "", null)]
    [InlineData(null, "image/png", "image/png")]
    [InlineData(null, null, null)]
    public async Task Names_with_special_characters_round_trip(string? name, string? type, string? expectedType)
    {
        WalrusBlob blob = await Network.Walrus.StoreAsync(NewBytes(), new() { Name = name, ContentType = type });

        WalrusBlob found = await Network.Walrus.GetPropertiesAsync(blob.ObjectId!.Value);
        Assert.All([blob, found], view => Assert.Equal((name, expectedType), (view.Name, view.ContentType)));
    }

    [Fact]
    public async Task A_file_name_is_not_stored_when_encrypting_or_when_the_name_is_empty()
    {
        using WalrusClient encrypting = Network.CreateClient(new() { Encryption = EncryptionKey.Generate() });
        string path = Write("diagnosis.pdf", NewBytes());

        WalrusBlob[] blobs = [await encrypting.StoreFileAsync(path), await Network.Walrus.StoreFileAsync(path, new() { Name = "" })];

        foreach (WalrusBlob blob in blobs)
            Assert.True(await Network.Walrus.GetPropertiesAsync(blob.ObjectId!.Value) is { Name: null, ContentType: null });
    }

    [Fact]
    public async Task A_permanent_blob_is_stored_again_only_when_a_name_is_specified()
    {
        string path = Write("a.txt", NewBytes());
        await Network.Walrus.StoreFileAsync(path, new() { Permanent = true });

        Assert.True(await Network.Walrus.StoreFileAsync(path, new() { Permanent = true }) is { ObjectId: null, Name: null });
        Assert.True(await Network.Walrus.StoreFileAsync(path, new() { Permanent = true, Name = "b" }) is { ObjectId: not null, Name: "b" });
    }

    [Theory, Scenario, InlineData(false), InlineData(true)]
    public async Task An_upload_with_the_same_idempotency_key_returns_the_original_name(bool verifies)
    {
        using WalrusAccount account = await Network.CreateAccountAsync();
        using WalrusClient walrus = Network.CreateClient(Options(verifies) with { Account = account });
        byte[] bytes = NewBytes();
        await walrus.StoreAsync(bytes, new() { IdempotencyKey = "key", Name = "first" });

        Assert.Equal("first", (await walrus.StoreAsync(bytes, new() { IdempotencyKey = "key", Name = "second" })).Name);
    }

    [Theory, Scenario, InlineData(false), InlineData(true)]
    public async Task A_blob_is_available_until_its_expiration_date_and_expires_in_the_next_epoch(bool verifies)
    {
        DateTimeOffset start = new(2031, 5, 6, 7, 8, 9, TimeSpan.FromHours(2));
        WalrusNetworkOptions options = new() { Nodes = 1, StartTime = start, Epoch = TimeSpan.FromDays(1) };
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(options);
        await network.Clock.AdvanceAsync(TimeSpan.FromHours(5));
        using WalrusAccount account = await network.CreateAccountAsync();
        using WalrusClient walrus = network.CreateClient((verifies ? network.CreateVerifyingOptions() : new()) with { Account = account });

        WalrusBlob blob = await walrus.StoreAsync(NewBytes(), new() { ExpiresOn = start.AddHours(6) });
        Assert.Equal(verifies ? start.AddHours(29) : start.AddDays(1), blob.ExpiresOn);
        blob = await walrus.Account.ExtendAsync(blob, start.AddHours(60));
        Assert.Equal(verifies ? start.AddHours(77) : start.AddDays(3), blob.ExpiresOn);
        ulong balance = await walrus.Account.GetBalanceAsync();
        Assert.Equal(blob, await walrus.Account.ExtendAsync(blob, start.AddDays(1)));
        Assert.Equal(balance, await walrus.Account.GetBalanceAsync());
        Assert.Equal(blob.ExpiresOn, (await walrus.FindAsync(blob.BlobId))!.ExpiresOn);

        await network.Clock.AdvanceAsync(blob.ExpiresOn!.Value - network.Clock.Read().Now - TimeSpan.FromSeconds(1));
        await network.AssertAvailableAsync(blob.BlobId);
        await network.Clock.AdvanceEpochsAsync(1);
        Assert.Null(await walrus.FindAsync(blob.BlobId));
    }

    [Fact]
    public async Task Content_can_be_read_to_bytes_or_files_with_every_kind_of_id()
    {
        WalrusClient walrus = Network.Walrus;
        byte[] bytes = NewBytes();
        BlobId blob = (await walrus.StoreAsync(new byte[] { 1, 2 }.Concat(bytes).ToArray().AsMemory(2))).BlobId;
        var file = (await walrus.StoreQuiltAsync([new("a", new MemoryStream(bytes))])).Files["a"];

        Assert.Empty(await walrus.ReadAllBytesAsync((await walrus.StoreAsync(ReadOnlyMemory<byte>.Empty)).BlobId));
        Assert.All(
            await Task.WhenAll(
                walrus.ReadAllBytesAsync(blob), walrus.ReadAllBytesAsync(file),
                walrus.ReadAllBytesAsync($"{blob}"), walrus.ReadAllBytesAsync($"{file}")),
            read => Assert.Equal(bytes, read));
        await walrus.ReadToFileAsync(blob, PathOf("new"));
        await walrus.ReadToFileAsync(file, Write("longer", new byte[5000]));
        await walrus.ReadToFileAsync($"{blob}", Write("shorter", [1]));
        Assert.All(["new", "longer", "shorter"], name => Assert.Equal(bytes, File.ReadAllBytes(PathOf(name))));
    }

    [Fact]
    public async Task An_interrupted_download_does_not_create_or_modify_the_target_file()
    {
        using WalrusClient walrus = Intercept(Options(false), (request, _) => Task.FromResult(request.Headers.Range is null
            ? new HttpResponseMessage { Content = new ByteArrayContent(new byte[10]) { Headers = { ContentLength = 20 } } }
            : new HttpResponseMessage(HttpStatusCode.ServiceUnavailable)));
        string existing = Write("existing", [1, 2, 3]);

        await FailsAsync(WalrusError.Unavailable, walrus.ReadToFileAsync(default(BlobId), existing));
        await FailsAsync(WalrusError.Unavailable, walrus.ReadToFileAsync(default(BlobId), PathOf("new")));

        Assert.Equal([1, 2, 3], File.ReadAllBytes(Assert.Single(Directory.GetFiles(_folder.Path))));
    }

    [Fact]
    public async Task Invalid_names_types_dates_and_ids_are_rejected_with_a_reason()
    {
        WalrusClient walrus = Network.Walrus;
        (StoreOptions Options, string Cause)[] invalid =
        [
            (new() { Name = new string('a', 256) }, "at most 255 characters"),
            (new() { ContentType = "png" }, "such as image/png"),
            (new() { ContentType = "text/plain\r\nX-Evil: 1" }, "Invalid ContentType"),
            (new() { Epochs = 1, ExpiresOn = Now.AddDays(1) }, "only one of Epochs and ExpiresOn"),
        ];

        foreach ((StoreOptions options, string cause) in invalid)
            Assert.Contains(cause, (await Assert.ThrowsAsync<ArgumentException>(() => walrus.StoreAsync(NewBytes(), options))).Message);
        foreach (DateTimeOffset date in new[] { DateTimeOffset.MinValue, Now.AddDays(-1), Now.AddYears(50), DateTimeOffset.MaxValue })
        {
            WalrusException refused = await FailsAsync(WalrusError.Refused, walrus.StoreAsync(NewBytes(), new() { ExpiresOn = date }));
            Assert.Contains("it must be after 2026-01-01", refused.Message);
        }

        Assert.Contains("43 characters", (await Assert.ThrowsAsync<FormatException>(() => walrus.ReadAllBytesAsync("a.txt"))).Message);
        Assert.Contains("is an object id", (await Assert.ThrowsAsync<FormatException>(() => walrus.ReadAllBytesAsync("0x2a"))).Message);
        await FailsAsync(WalrusError.NotFound, walrus.GetPropertiesAsync("0x2a"));
    }

    private string PathOf(string name) => Path.Combine(_folder.Path, name);

    private string Write(string name, byte[] bytes)
    {
        File.WriteAllBytes(PathOf(name), bytes);
        return PathOf(name);
    }
}
