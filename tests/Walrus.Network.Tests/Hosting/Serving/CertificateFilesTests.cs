using System.Diagnostics.Metrics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Walrus.Hosting.Options;
using Walrus.Hosting.Serving;
using Walrus.Hosting.Tls;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Operations.Health;
using Walrus.Support.Servers;

namespace Walrus.Network.Tests.Hosting.Serving;

public sealed class CertificateFilesTests : IDisposable
{
    private const string Name = "s3.example.com";

    private readonly ServeSite _site = new();

    private ServeRequest Request => _site.Request(_site.Disks("a")) with { SelfSigned = $"{Name}, 192.0.2.7" };

    public void Dispose() => _site.Dispose();

    [Fact]
    public void One_authority_signs_the_certificates_for_new_names_and_after_an_expiry()
    {
        X509Certificate2 first = Start(Request);
        string authority = File.ReadAllText(_site.Folder.AuthorityFile);
        Assert.All([Name, $"photos.{Name}", "192.0.2.7", "localhost", "127.0.0.1"], host => Assert.True(first.MatchesHostname(host)));
        Assert.Equal(first, Start(_site.Request([])));
        Assert.Equal(first, Start(Request));

        X509Certificate2 renamed = Start(_site.Request([], "s3-url", "https://proxy.example.com") with { SelfSigned = "nas.example.com" });
        Assert.Equal((false, true), (renamed.MatchesHostname(Name), renamed.MatchesHostname("proxy.example.com")));
        AssertTrusted(authority, renamed);

        _site.Time = new ShiftedClock(TimeSpan.FromDays(3650));
        AssertTrusted(authority, Start(_site.Request([])));
        _site.AssertRefuses(Request with { SelfSigned = "https://s3.example.com" }, "expected host names");
    }

    [Fact]
    public void A_running_server_renews_its_certificate()
    {
        FakeTimeProvider time = new(DateTimeOffset.UtcNow);
        _site.Time = time;
        ListenerTls tls = new(_site.Start(Request).Tls!, time);
        X509Certificate2 first = tls.Certificate;
        using ServiceProvider services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        HealthRegistry health = new(time, services.GetRequiredService<IMeterFactory>(), NullLogger<HealthRegistry>.Instance);
        CertificateMonitor monitor = new(tls, health, time);

        time.Advance(TimeSpan.FromDays(200));
        monitor.Check();
        Assert.Equal(first, tls.Certificate);

        time.Advance(TimeSpan.FromDays(100));
        monitor.Check();
        Assert.True(tls.Certificate.NotAfter > first.NotAfter.AddDays(299));
        AssertTrusted(File.ReadAllText(_site.Folder.AuthorityFile), tls.Certificate);
    }

    [Fact]
    public void Lost_files_are_issued_again_from_the_settings()
    {
        Start(Request);
        string authority = File.ReadAllText(_site.Folder.AuthorityFile);
        Directory.Delete(Path.GetDirectoryName(_site.Folder.AuthorityFile)!, recursive: true);

        AssertTrusted(authority, Start(_site.Request([])));
        Assert.Equal(authority, File.ReadAllText(_site.Folder.AuthorityFile));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Files_that_the_operator_has_put_there_are_never_overwritten(bool replacesCertificate, bool replacesKey)
    {
        Start(Request);
        string[] given = new TestAuthority().Issue().Install(_site.Root.Path);
        if (replacesCertificate)
            File.Copy(given[1], _site.Folder.CertificateFile, overwrite: true);
        if (replacesKey)
            File.Copy(given[3], _site.Folder.CertificateKeyFile, overwrite: true);
        (string, string) before = ReadFiles();

        ServerOptions options = _site.Start(Request with { SelfSigned = "files.example.com" });

        Assert.Equal(before, ReadFiles());
        Assert.False(options.Served!.Certificates!.AreOwn);

        (string, string) ReadFiles() => (File.ReadAllText(_site.Folder.CertificateFile), File.ReadAllText(_site.Folder.CertificateKeyFile));
    }

    [Fact]
    public void A_certificate_of_release_1_4_is_served_until_the_operator_changes_over()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        DateTimeOffset now = _site.Time.GetUtcNow(), ends = now.AddYears(10);
        using X509Certificate2 old = new CertificateRequest("CN=Walrus 0123456789abcdef", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(now.AddDays(-1), ends);
        _site.FoundAsRelease14(_site.Disks("a"), new([Name], ends, old.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()));

        Assert.Equal(old.Thumbprint, Start(Request with { SelfSigned = Name }).Thumbprint);
        Assert.False(File.Exists(_site.Folder.AuthorityFile));

        ServeRequest change = Request with { SelfSigned = Name, Forget = ["self-signed"] };
        Assert.True(_site.Plan(change).Served!.ReplacesTrust);
        X509Certificate2 issued = Start(change);
        AssertTrusted(File.ReadAllText(_site.Folder.AuthorityFile), issued);
        Assert.False(_site.Plan(Request).Served!.ReplacesTrust);
    }

    private X509Certificate2 Start(ServeRequest request) => PemCertificate.Read(_site.Start(request).Tls!, _site.Time.GetUtcNow()).Leaf;

    private void AssertTrusted(string authority, X509Certificate2 certificate)
    {
        using X509Chain chain = new();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.VerificationTime = _site.Time.GetLocalNow().DateTime;
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(authority);
        Assert.True(chain.Build(certificate), string.Join(", ", chain.ChainStatus.Select(static status => status.Status)));
    }
}
