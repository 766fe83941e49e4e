using System.Text;
using System.Xml.Linq;
using Walrus.Client.S3;
using Walrus.System.Tests.S3Clients.Places;

namespace Walrus.System.Tests.S3Clients.Clients;

/// <summary>Runs the destructive everyday commands of four tools with the root key, in a bucket with undo.</summary>
[Suite(Suite.S3Clients)]
[Needs(Tool.LatestS3Clients)]
public sealed class UndoClientTests(NewlyServed place) : IClassFixture<NewlyServed>, IDisposable
{
    private const string Functions = """
        mkdir -p other; echo other >other/a
        versions() { aws s3api list-object-versions --bucket $BUCKET --query '{Objects: Versions[].{Key: Key, VersionId: VersionId}}'; }
        latest() { aws s3api head-object --bucket $BUCKET --key a --query VersionId --output text; }
        """;

    private const string ExpireAll = """
        '{"Rules": [{"Status": "Enabled", "Filter": {}, "Expiration": {"Date": "2020-01-01T00:00:00Z"},
            "NoncurrentVersionExpiration": {"NoncurrentDays": 1}}]}'
        """;

    private static readonly string[] Keys = ["a", "folder/b", "folder/deep/c"];

    private readonly SocketsHttpHandler _connections = new() { UseProxy = false };
    private readonly Terminal _shell = new(place, prefersCurrent: true);

    /// <summary>What a command does before the rewind.</summary>
    public enum Effect
    {
        /// <summary>The command changes objects, which the rewind puts back.</summary>
        Changes,

        /// <summary>The server refuses the command, and the tool shows why.</summary>
        IsRefused,

        /// <summary>The tool changes objects, and is refused when it goes on to destroy their versions or the bucket.</summary>
        ChangesAndIsRefused,

        /// <summary>The command succeeds, and leaves all objects as they are.</summary>
        None,
    }

    private S3Client S3 => new(_connections, new Uri(place.Endpoint), Place.AccessKey, place.SecretKey, TimeProvider.System);

    [Theory]
    [InlineData("aws s3 rm --recursive s3://$BUCKET", Effect.Changes)]
    [InlineData("aws s3 sync --delete other s3://$BUCKET", Effect.Changes)]
    [InlineData("aws s3 mv --recursive s3://$BUCKET/folder s3://$BUCKET/moved", Effect.Changes)]
    [InlineData("aws s3 rb --force s3://$BUCKET", Effect.ChangesAndIsRefused)]
    [InlineData("aws s3api delete-object --bucket $BUCKET --key a --version-id $(latest)", Effect.IsRefused)]
    [InlineData("aws s3api delete-objects --bucket $BUCKET --delete \"$(versions)\" --bypass-governance-retention", Effect.IsRefused)]
    [InlineData("aws s3api put-bucket-versioning --bucket $BUCKET --versioning-configuration Status=Suspended", Effect.IsRefused)]
    [InlineData("mc rm --recursive --force s3/$BUCKET", Effect.Changes)]
    [InlineData("mc rm --recursive --versions --force s3/$BUCKET", Effect.IsRefused)]
    [InlineData("mc rm --recursive --versions --non-current --force s3/$BUCKET", Effect.IsRefused)]
    [InlineData("mc rm --force --purge s3/$BUCKET/a", Effect.Changes)]
    [InlineData("mc rb --force s3/$BUCKET", Effect.IsRefused)]
    [InlineData("mc mirror --overwrite --remove other s3/$BUCKET", Effect.Changes)]
    [InlineData("mc mv --recursive s3/$BUCKET/folder/ s3/$BUCKET/moved/", Effect.Changes)]
    [InlineData("mc version suspend s3/$BUCKET", Effect.IsRefused)]
    [InlineData("mc undo s3/$BUCKET/a", Effect.IsRefused)]
    [InlineData("mc ilm rule add --noncurrent-expire-days 1 --expire-delete-marker s3/$BUCKET", Effect.None)]
    [InlineData("rclone purge s3:$BUCKET/folder", Effect.IsRefused)]
    [InlineData("rclone purge s3:$BUCKET", Effect.IsRefused)]
    [InlineData("rclone delete s3:$BUCKET", Effect.Changes)]
    [InlineData("rclone delete --s3-versions s3:$BUCKET", Effect.IsRefused)]
    [InlineData("rclone sync other s3:$BUCKET", Effect.Changes)]
    [InlineData("rclone move s3:$BUCKET/folder taken", Effect.Changes)]
    [InlineData("rclone cleanup s3:$BUCKET", Effect.None)]
    [InlineData("rclone backend cleanup-hidden s3:$BUCKET", Effect.IsRefused)]
    [InlineData("s3cmd del --recursive --force s3://$BUCKET", Effect.Changes)]
    [InlineData("s3cmd sync --delete-removed other/ s3://$BUCKET", Effect.Changes)]
    [InlineData("s3cmd mv s3://$BUCKET/a s3://$BUCKET/folder/b", Effect.Changes)]
    [InlineData("s3cmd rb --recursive --force s3://$BUCKET", Effect.IsRefused)]
    [InlineData("s3cmd setversioning s3://$BUCKET disable", Effect.IsRefused)]
    [InlineData("s3cmd expire s3://$BUCKET --expiry-days 1", Effect.None)]
    public async Task A_rewind_brings_everything_back_after_a_command(string command, Effect effect)
    {
        (DateTimeOffset good, string[] versions) = await FillAsync();

        await _shell.RunAsync($"{Functions}\n{command} || echo \"It has failed with $?.\"");

        string said = string.Join('\n', _shell.Lines);
        TestContext.Current.TestOutputHelper?.WriteLine(said);
        bool isRefused = said.Contains("--undo off", StringComparison.Ordinal);
        Assert.True(isRefused || !said.Contains("It has failed", StringComparison.Ordinal), said);
        bool hasChanged = await RewindAsync(good, versions);
        Effect seen = hasChanged ? (isRefused ? Effect.ChangesAndIsRefused : Effect.Changes) : isRefused ? Effect.IsRefused : Effect.None;
        Assert.Equal(effect, seen);
    }

    [Fact]
    public async Task A_rewind_brings_back_what_a_lifecycle_rule_has_expired()
    {
        (DateTimeOffset good, string[] versions) = await FillAsync();

        await _shell.RunAsync($"aws s3api put-bucket-lifecycle-configuration --bucket $BUCKET --lifecycle-configuration {ExpireAll}");
        await Until("the objects have expired", async () => (await S3.GetSizeAsync(_shell.Bucket, default)).Objects == 0);
        await _shell.RunAsync("aws s3api delete-bucket-lifecycle --bucket $BUCKET");

        Assert.True(await RewindAsync(good, versions));
    }

    public void Dispose()
    {
        _shell.Dispose();
        _connections.Dispose();
    }

    private static byte[] ContentOf(string key, int version) => Encoding.UTF8.GetBytes($"version {version} of {key}");

    /// <summary>Stores two versions of each key, and returns the moment after that with the ids of the versions.</summary>
    private async Task<(DateTimeOffset, string[])> FillAsync()
    {
        await S3.CreateBucketAsync(_shell.Bucket, isPublic: false, default, undo: TimeSpan.FromDays(7));
        for (int version = 1; version <= 2; version++)
        {
            foreach (string key in Keys)
                await S3.CallAsync(new S3Call(HttpMethod.Put, _shell.Bucket, key) { Body = ContentOf(key, version) }, default);
        }

        S3RewindBody now = await S3.BeginRewindAsync(_shell.Bucket, new(Ago: TimeSpan.Zero), default);
        return (now.Began, await ListAsync("VersionId", ofVersions: true));
    }

    /// <summary>Rewinds the bucket, checks that it has all its objects and versions, and returns whether that changed anything.</summary>
    private async Task<bool> RewindAsync(DateTimeOffset good, string[] versions)
    {
        (int exitCode, string output) = await ServerProcessHandle.RunToEndAsync(
            ["s3", "rewind", _shell.Bucket, "--to", $"{good:O}", "--yes", "--endpoint-url", place.Endpoint],
            new Dictionary<string, string> { ["AWS_ACCESS_KEY_ID"] = Place.AccessKey, ["AWS_SECRET_ACCESS_KEY"] = place.SecretKey },
            assembly: "walrus.dll");

        Assert.True(exitCode == 0 && !output.Contains("warning", StringComparison.Ordinal), output);
        Assert.Equal(Keys, await ListAsync("Key", ofVersions: false));
        Assert.Empty(versions.Except(await ListAsync("VersionId", ofVersions: true)));
        foreach (string key in Keys)
            Assert.Equal(ContentOf(key, version: 2), (await S3.CallAsync(new S3Call(HttpMethod.Get, _shell.Bucket, key), default)).Body);
        return output.Contains("rewound to", StringComparison.Ordinal);
    }

    private async Task<string[]> ListAsync(string field, bool ofVersions)
    {
        S3Call call = new(HttpMethod.Get, _shell.Bucket) { Query = ofVersions ? new() { ["versions"] = "" } : [] };
        XElement listing = await S3.CallAsync(call, ofVersions ? "ListVersionsResult" : "ListBucketResult", default);
        return [.. listing.Descendants(listing.Name.Namespace + field).Select(static element => element.Value)];
    }
}
