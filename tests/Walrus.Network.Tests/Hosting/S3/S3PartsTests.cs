using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Ledger.Founding;

namespace Walrus.Network.Tests.Hosting.S3;

public sealed class S3PartsTests : IDisposable
{
    private readonly string _data = Directory.CreateTempSubdirectory("walrus-s3-").FullName;

    public void Dispose() => Directory.Delete(_data, recursive: true);

    [Theory]
    [InlineData("S3AccessKey=id", "give both")]
    [InlineData("S3AccessKey=id|S3SecretKey=hush", "at least 8")]
    [InlineData("S3AccessKey=a/b|S3SecretKey=hush-hush", "slashes")]
    [InlineData("S3Inline=1MiB", "256KiB")]
    [InlineData("S3Domain=https://example.com", "host name")]
    [InlineData("S3Url=https://example.com/s3", "signatures cover the path")]
    public void An_invalid_option_is_explained_without_revealing_the_secret(string settings, string words)
    {
        string message = Assert.Throws<OptionException>(() => Parse(settings)).Message;

        Assert.Contains(words, message, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", message, StringComparison.Ordinal);
    }

    [Fact]
    public void In_a_cluster_without_PostgreSQL_the_default_roles_do_not_start_S3()
    {
        ServerOptions cluster = Parse("Roles=all") with { IsCluster = true };

        Assert.Contains("needs PostgreSQL", FindObstacle(cluster), StringComparison.Ordinal);
        Assert.Null(S3Parts.OpenCatalog(cluster));
        Assert.Null(FindObstacle(cluster with { S3Connection = "Host=127.0.0.1" }));
    }

    [Fact]
    public void A_gateway_of_a_cluster_may_keep_the_names_in_its_data_folder()
    {
        ServerOptions gateway = Parse("Roles=gateway,s3") with { IsCluster = true };

        Assert.Null(FindObstacle(gateway));
        Assert.Throws<OptionException>(() => FindObstacle(gateway with { Roles = ServerRoles.S3, DataFolder = null }));

        // A backup finds these names without the roles.
        File.Create(Path.Combine(Directory.CreateDirectory(Path.Combine(_data, "s3")).FullName, "names.db")).Dispose();
        Assert.Equal(S3Parts.OpenCatalog(gateway)!.Place, S3Parts.OpenCatalog(gateway with { Roles = ServerRoles.All })!.Place);
    }

    [Fact]
    public void A_missing_key_file_is_not_regenerated_when_S3_data_exists()
    {
        ServerOptions options = Parse("Roles=all");
        Directory.CreateDirectory(Path.Combine(_data, "s3"));

        Assert.Contains("restore it from a backup", FindObstacle(options), StringComparison.Ordinal);
        Assert.False(File.Exists(Path.Combine(options.KeysFolder!, "buckets.key")));
    }

    private string? FindObstacle(ServerOptions options) =>
        S3Parts.Open(options, new KeyRing(options.KeysFolder, seed: null), _data, sponsor: null).Obstacle?.Reason;

    private ServerOptions Parse(string settings) => ServerOptions.From(new ConfigurationBuilder()
        .AddCommandLine([.. settings.Split('|').Append($"Data={_data}").Select(static setting => $"Walrus:{setting}")]).Build());
}
