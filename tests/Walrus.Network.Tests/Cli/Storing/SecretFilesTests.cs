using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Storing;

public sealed class SecretFilesTests(LiveNetwork network) : IDisposable
{
    private static readonly string Key = Convert.ToBase64String(new byte[33]);

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Every_kind_of_key_is_rejected_before_the_gateway_is_contacted()
    {
        using var tls = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        string[] secrets =
        [
            .. Directory.GetFiles(network.WriteKeys(), "node-0.*.key"),
            Write("tls.pem", tls.ExportPkcs8PrivateKeyPem()),
            Write("from pkcs12.txt", $"Bag Attributes\n{tls.ExportECPrivateKeyPem()}"),
            Write("creds.sh", "export AWS_ENDPOINT_URL=http://s3.test\nexport AWS_SECRET_ACCESS_KEY='0123456789'\n"),
            _folder.Write("notes.txt", SavedText.InEveryEncoding($"{Key}\r\n").Last()),
            Write("blobs.key", $"{RandomNumberGenerator.GetHexString(64)}\n"),
            Write("sui.keystore", $"[\n  \"{Key}\",\n  \"{Key}\"\n]"),
            Write("deploy.js", $"const key = 'suiprivkey1{new string('q', 59)}';"),
            Write("cluster.env", "# Keep this file private.\nWalrus__ClusterSecret=0123456789\n"),
            Write("a.env", "DB_PASSWORD = hunter2"),
            Write("B.ENV", "db.password=hunter2"),
            Write("c.env", "PK=hunter2"),
        ];

        Assert.Equal(13, secrets.Length);
        foreach (string file in secrets)
            CliRun.Of("store", file, "--force").AssertFails(1, $"there are secret keys in '{file}'", "--allow-secrets");
        CliRun.Of("store-quilt", "--paths", _folder.Path).AssertFails(1, "there are secret keys in", "Nothing was stored");
        CliRun.OfInput(Key, "store", "-").AssertFails(1, "there are secret keys in '-'");

        File.Delete(_folder.Of("blobs.key"));
        Write("buckets.key", Key);
        using FileStream locked = new(_folder.Of("lock"), FileMode.Create, FileAccess.Write, FileShare.None);
        CliRun.Of("store-quilt", "--paths", _folder.Path).AssertFails(1, "there are secret keys in", "buckets.key");
    }

    [Theory]
    [InlineData(".env")]
    [InlineData(".env.local")]
    [InlineData(".ENV")]
    [InlineData(".envrc")]
    [InlineData(".git/config")]
    public void A_file_that_publishing_leaves_out_is_rejected_by_name(string name)
    {
        Directory.CreateDirectory(_folder.Of(".git"));
        string file = Write(name, "ordinary text");

        CliRun.Of("store", file).AssertFails(1, $"'{file}' may hold secrets", "Nothing was stored", "--allow-secrets");
        CliRun.Of("store-quilt", "--paths", file).AssertFails(1, $"'{file}' may hold secrets");
    }

    [Fact]
    public async Task Likely_secrets_in_a_folder_are_left_out_unless_secrets_are_allowed()
    {
        Directory.CreateDirectory(_folder.Of(".git"));
        foreach (string name in new[] { ".env", ".git/HEAD", "slides.key" })
            Write(name, "ordinary text");
        Write("sky.env", "a binary\0texture");
        string wallet = await network.CreateWalletAsync();
        string[] store = ["store-quilt", "--paths", _folder.Path, "--wallet", wallet, "--json"];

        CliRun run = await network.RunAsync(store);
        Assert.Equal(["sky.env", "slides.key"], IdentifiersOf(run));
        Assert.Equal($"Left out: {_folder.Of(".env")}, {_folder.Of(".git")}", run.Error.Trim());
        Assert.Equal([".env", ".git/HEAD", "sky.env", "slides.key"], IdentifiersOf(await network.RunAsync([.. store, "--allow-secrets"])));
        (await network.RunAsync("store", Write("key", Key), _folder.Of(".env"), "--allow-secrets", "--wallet", wallet)).AssertDone();

        static IEnumerable<string?> IdentifiersOf(CliRun stored) => JsonElement.Parse(stored.Out).GetProperty("storedQuiltBlobs")
            .EnumerateArray().Select(static file => file.GetProperty("identifier").GetString()).Order(StringComparer.Ordinal);
    }

    [Theory]
    [InlineData("0x0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef")]
    [InlineData("AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB/QEBAQEBAQEB")]
    [InlineData("suiprivkey1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqq")]
    [InlineData("film crazy soon outside stand loop subway crumble thrive popular green nuclear")]
    public void A_missing_key_file_is_not_named_if_its_name_may_be_a_key(string key)
    {
        CliRun run = CliRun.Of("balance", "--wallet", key);
        Assert.DoesNotContain(key, run.Error, StringComparison.Ordinal);
        run.AssertFails(1, "There is no key file", "takes the name of a key file");
    }

    [Theory]
    [InlineData("balance --wallet KEY", "takes the name of a key file")]
    [InlineData("info --config KEY", "There is no configuration file with the given name")]
    [InlineData("info --cluster-secret=KEY", "There is no option '--cluster-secret'.")]
    [InlineData("node rehearse 0 --admin-token-file KEY --url http://127.0.0.1:9", "--admin-token-file does not exist")]
    [InlineData("info --url http://ann:a/KEY@walrus.test", "http://***@walrus.test")]
    [InlineData("info --url ftp://ann:KEY@walrus.test", "ftp://***@walrus.test")]
    public void Error_messages_do_not_echo_secrets(string line, string words)
    {
        string error = CliRun.Of(line.Replace("KEY", Key, StringComparison.Ordinal).Split(' ')).Error;
        Assert.Contains(words, error, StringComparison.Ordinal);
        Assert.DoesNotContain(Key, error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("generate-wallet --path -")]
    [InlineData("cluster genesis --out -")]
    [InlineData("operator init --out -")]
    [InlineData("s3 receipt photos/a --out -")]
    public void A_dash_is_rejected_as_an_output_path(string line) => CliRun.Of(line.Split(' ')).AssertFails(2, "not standard output");

    private string Write(string name, string text) => _folder.Write(name, Encoding.UTF8.GetBytes(text));
}
