using System.Security.Cryptography;
using System.Text;
using Walrus.Cli.Tests.Support;

namespace Walrus.Cli.Tests.Storing;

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
        ];

        Assert.Equal(7, secrets.Length);
        foreach (string file in secrets)
            CliRun.Of("store", file, "--force").AssertFails(1, $"there are secret keys in '{file}'", "--allow-secrets");
        CliRun.Of("store-quilt", "--paths", _folder.Path).AssertFails(1, "there are secret keys in", "Nothing was stored");
        CliRun.OfInput(Key, "store", "-").AssertFails(1, "there are secret keys in '-'");

        File.Delete(_folder.Of("blobs.key"));
        Write("buckets.key", Key);
        using FileStream locked = new(_folder.Of("lock"), FileMode.Create, FileAccess.Write, FileShare.None);
        CliRun.Of("store-quilt", "--paths", _folder.Path).AssertFails(1, "there are secret keys in", "buckets.key");
    }

    [Fact]
    public async Task Likely_secrets_produce_a_warning_and_keys_are_stored_if_explicitly_allowed()
    {
        Directory.CreateDirectory(_folder.Of(".git"));
        foreach (string name in new[] { ".env", ".git/HEAD", ".git/config", "slides.key" })
            Write(name, "ordinary text");
        string wallet = await network.CreateWalletAsync();

        CliRun warned = await network.RunAsync("store-quilt", "--paths", _folder.Path, "--wallet", wallet);
        Assert.Equal(0, warned.ExitCode);
        Assert.Equal([_folder.Of(".env"), _folder.Of(".git")], warned.Error.Split('\'').Where(Path.IsPathRooted).Order());
        (await network.RunAsync("store", Write("key", Key), "--allow-secrets", "--wallet", wallet)).AssertDone();
    }

    [Theory]
    [InlineData("balance --wallet KEY", "takes the name of a key file")]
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
