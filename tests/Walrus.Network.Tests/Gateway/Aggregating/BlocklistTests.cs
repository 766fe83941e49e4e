using System.Net;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Websites;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;

namespace Walrus.Network.Tests.Gateway.Aggregating;

/// <summary>Tests the operator's blocklist, whose blobs are neither served nor stored.</summary>
[Collection(GatewayCollection.Name)]
public sealed class BlocklistTests(GatewayFixture fixture) : IDisposable
{
    private static readonly BlobId First = new(GatewayFixture.Bytes(1, 32)), Second = new(GatewayFixture.Bytes(2, 32));

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    public void The_file_has_one_id_per_line_and_may_be_a_yaml_list()
    {
        File.WriteAllText(_file, $"# taken down\n\n{First}  # on request\n- {Second}\n");
        Blocklist list = new(_file, NullLogger.Instance);
        Assert.True(list.Contains(First) && list.Contains(Second));
        Assert.False(list.Contains(new BlobId(GatewayFixture.Bytes(3, 32))));
    }

    [Fact]
    public void An_id_that_begins_with_a_dash_is_accepted()
    {
        BlobId dashed = BlobId.Parse($"-{new string('A', 42)}");
        File.WriteAllText(_file, $"{dashed}\n");
        Assert.True(new Blocklist(_file, NullLogger.Instance).Contains(dashed));
    }

    [Fact]
    public void Changes_apply_immediately_and_a_damaged_file_unblocks_nothing()
    {
        Write($"{First}", 1);
        Blocklist list = new(_file, NullLogger.Instance);
        Write($"{First}\n{Second}", 2);
        Assert.True(list.Contains(Second));
        Write("half a li", 3);
        Assert.True(list.Contains(Second));
        Write($"{Second}", 4);
        Assert.False(list.Contains(First));
    }

    [Fact]
    public async Task An_invalid_line_is_reported_while_the_valid_lines_still_apply()
    {
        Blocklist list = new(_file, NullLogger.Instance);
        Write($"unknown.example\n{First}", 1);
        Assert.True(list.Contains(First));
        Assert.Matches("invalid line", (await new BlocklistCheck(list).StepAsync(default)).Failure);
        Write($"{First}", 2);
        Assert.Null((await new BlocklistCheck(list).StepAsync(default)).Failure);
    }

    [Fact, LinuxOnly]
    public void A_change_to_the_target_of_a_symbolic_link_is_detected()
    {
        using TemporaryFolder folder = new();
        Blocklist list = new(File.CreateSymbolicLink(Path.Combine(folder.Path, "link"), _file).FullName, NullLogger.Instance);
        Write($"{First}", 1);
        Assert.True(list.Contains(First));
    }

    [Fact]
    public void Entries_can_be_site_ids_hosts_or_urls()
    {
        string label = SiteHosts.LabelOf(First.Bytes), site = $"{new ObjectId(First.Bytes)}";
        SiteHosts hosts = new(SiteDomain.TryParse("sites.example"), SiteHosts.TryParseNames($"docs={site},www.example.org={site}")!);
        string[] entries =
        [
            site, $"{label}.localhost:8080", $"https://{label}.other.example/a?b#c", "docs.sites.example", "https://WWW.example.org/",
            $"https://g.example/files/v1/sites/{site}/a", $"g.example/v1/collections/{First}/{Second}",
            $"http://g.example/v1/blobs/{First}?a", $"https://{label}.sites.example/v1/blobs/{Second}",
            $"http://g.example/v1/blobs/by-quilt-patch-id/{First}BAQACAA",
        ];
        foreach (string entry in entries)
        {
            File.WriteAllText(_file, entry);
            Assert.Equal(First.Bytes, Assert.Single(Blocklist.Read(_file, hosts)));
        }
    }

    [Fact]
    public void A_deleted_file_logs_one_warning_and_stays_in_effect()
    {
        Write($"{First}", 1);
        Warnings warnings = new();
        Blocklist list = new(_file, warnings);
        File.Delete(_file);
        Assert.True(list.Contains(First));
        Assert.EndsWith($"'{_file}'.", Assert.Single(warnings.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void The_error_for_an_invalid_line_includes_its_line_number()
    {
        File.WriteAllText(_file, $"{First}\nnonsense\n");
        Assert.Contains("line 2", Assert.Throws<FormatException>(() => Blocklist.Read(_file)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Blocked_blobs_return_451_for_reads_and_writes()
    {
        (string Name, byte[] Contents)[] files = [("a", GatewayFixture.Bytes(93, 500))];
        StoredQuilt quilt = await StoredQuilt.StoreAsync(fixture.Http, files, query: "?epochs=5");
        string id = quilt.Answer.GetProperty("blobStoreResult").GetProperty("newlyCreated")
            .GetProperty("blobObject").GetProperty("id").GetString()!;
        await File.WriteAllTextAsync(_file, $"{quilt.Id}\n", TestContext.Current.CancellationToken);
        await using SocketGateway gateway = await SocketGateway.StartAsync(
            fixture.Network, options => options with { Reading = options.Reading with { Blocklist = _file } });
        string[] paths =
        [
            $"/v1/blobs/{quilt.Id}", $"/v1/blobs/by-object-id/{id}",
            $"/v1/blobs/{quilt.Id}/metadata",
            $"/v1/blobs/{quilt.Id}/byte-range?start=0&length=1", $"/v1alpha/blobs/{quilt.Id}/stream",
            $"/v1alpha/blobs/concat?ids={id}", $"/v1/blobs/by-quilt-patch-id/{quilt.Patches["a"]}",
            $"/v1/blobs/by-quilt-id/{quilt.Id}/a", $"/v1/quilts/{quilt.Id}/patches",
        ];
        foreach (string path in paths)
        {
            using HttpResponseMessage read =
                await gateway.Http.GetAsync(new Uri(path, UriKind.Relative), TestContext.Current.CancellationToken);
            await GatewayCalls.AssertErrorAsync(read, HttpStatusCode.UnavailableForLegalReasons, "FORBIDDEN_BLOB");
        }

        using HttpContent form = StoredQuilt.Form(files);
        using HttpResponseMessage stored =
            await gateway.Http.PutAsync(new Uri("/v1/quilts?epochs=5", UriKind.Relative), form, TestContext.Current.CancellationToken);
        await GatewayCalls.AssertErrorAsync(stored, HttpStatusCode.UnavailableForLegalReasons, "FORBIDDEN_BLOB");
        using ByteArrayContent body = new([1]);
        using HttpResponseMessage relayed = await gateway.Http.PostAsync($"/v1/blob-upload-relay?blob_id={quilt.Id}", body);
        Assert.Equal(HttpStatusCode.UnavailableForLegalReasons, relayed.StatusCode);

        Write(id, 1);
        using HttpResponseMessage byObject = await gateway.Http.GetAsync($"/v1/blobs/by-object-id/{id}");
        Assert.Equal(HttpStatusCode.UnavailableForLegalReasons, byObject.StatusCode);
    }

    /// <summary>Writes the file and sets its timestamp to the given second.</summary>
    private void Write(string text, int second)
    {
        File.WriteAllText(_file, text);
        File.SetLastWriteTimeUtc(_file, DateTime.UnixEpoch.AddSeconds(second));
    }

    private sealed class Warnings : ILogger
    {
        public List<string> Lines { get; } = [];

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Lines.Add(formatter(state, exception));
    }
}
