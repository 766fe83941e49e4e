using System.Diagnostics.Metrics;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Walrus.Hosting.Options;
using Walrus.Hosting.Tls;
using Walrus.Hosting.Transport;
using Walrus.Runtime.Operations.Health;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Hosting.Tls;

[LinuxOnly]
public sealed class ListenerTlsTests : IDisposable
{
    private readonly TestAuthority _authority = new();
    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow);
    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();

    public void Dispose()
    {
        _folder.Dispose();
        _services.Dispose();
    }

    [Fact]
    public void Unusable_certificate_or_key_files_are_rejected_with_a_reason()
    {
        IssuedCertificate good = _authority.Issue(), rsa = _authority.Issue(isRsa: true);
        (IssuedCertificate Files, string Option, string Cause)[] mistakes =
        [
            (_authority.Issue(daysLeft: -1), "--tls-cert", "expired on"),
            (_authority.Issue(daysLeft: 91), "--tls-cert", "not valid before"),
            (_authority.Issue(usage: "1.3.6.1.5.5.7.3.2"), "--tls-cert", "serverAuth"),
            (good with { Chain = good.Key }, "--tls-cert", "no PEM certificate"),
            (good with { Chain = good.Chain[..^100] }, "--tls-cert", "incomplete"),
            (good with { Chain = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----" }, "--tls-cert", "damaged"),
            (good with { Key = good.Chain }, "--tls-key", "no PEM private key"),
            (good with { Key = good.Key.Replace("PRIVATE", "ENCRYPTED PRIVATE") }, "--tls-key", "password"),
            (good with { Key = _authority.Issue().Key }, "--tls-key", "does not match"),
            (good with { Key = rsa.Key }, "--tls-key", "does not match"),
            (rsa with { Key = _authority.Issue(isRsa: true).Key }, "--tls-key", "does not match"),
        ];

        foreach ((IssuedCertificate files, string option, string cause) in mistakes)
            Assert.Matches($"^{option} {_folder.Path}.*{cause}", Assert.Throws<OptionException>(() => Open(files)).Message);
        Assert.Contains("a folder", Assert.Throws<OptionException>(() => new ListenerTls(new(_folder.Path, _folder.Path), _time)).Message);
    }

    [Fact]
    public void A_failed_reload_keeps_the_certificate_and_an_overdue_renewal_is_reported()
    {
        IssuedCertificate first = _authority.Issue(), second = _authority.Issue(isRsa: true, daysLeft: 90);
        ListenerTls tls = Open(first);
        HealthRegistry registry = new(_time, _services.GetRequiredService<IMeterFactory>(), NullLogger<HealthRegistry>.Instance);
        CertificateMonitor watch = new(tls, registry, _time);

        (second with { Key = first.Key }).Install(_folder.Path);
        Assert.Equal((first.Thumbprint, ""), CheckAfter(TimeSpan.Zero));
        Assert.Equal((first.Thumbprint, "certificate_reload_failed"), CheckAfter(TimeSpan.FromMinutes(1)));
        second.Install(_folder.Path);
        Assert.Equal((second.Thumbprint, ""), CheckAfter(TimeSpan.FromDays(75)));
        Assert.Equal((second.Thumbprint, "certificate_expiring"), CheckAfter(TimeSpan.FromDays(2)));
        Assert.Equal((second.Thumbprint, "certificate_expired"), CheckAfter(TimeSpan.FromDays(14)));

        (string, string) CheckAfter(TimeSpan time)
        {
            _time.Advance(time);
            watch.Check();
            return (tls.Certificate.Thumbprint, string.Join(' ', registry.Check().Select(static active => active.Problem.Name)));
        }
    }

    [Fact]
    public void Cross_signed_certificates_in_the_chain_file_are_sent_to_clients()
    {
        IssuedCertificate issued = _authority.Issue();
        string crossSigned = new TestAuthority().CrossSign(_authority);
        string[] files = (issued with { Chain = $"{issued.Chain}{_authority.RootPem}\n{crossSigned}" }).Install(_folder.Path);

        var sent = PemCertificate.Read(new PemFiles(files[1], files[3]), _time.GetUtcNow()).Context.IntermediateCertificates;
        string chain = string.Concat(sent.Select(static certificate => $"{certificate.ExportCertificatePem()}\n"));
        Assert.Equal(3, sent.Count);
        Assert.EndsWith(chain, issued.Chain + crossSigned);
    }

    [Theory]
    [InlineData("127.0.0.1", "127.0.0.1")]
    [InlineData("localhost", "localhost")]
    [InlineData("walrus.example", "walrus.example")]
    [InlineData("*.walrus.example", "127.0.0.1")]
    public void The_printed_host_name_is_covered_by_the_certificate_if_possible(string name, string host) =>
        Assert.Equal(host, Open(_authority.Issue(name)).HostFor(IPAddress.Loopback));

    [Fact]
    public async Task Cluster_connections_by_IP_address_succeed_only_with_the_pinned_fingerprint()
    {
        ListenerTls tls = Open(_authority.Issue("walrus.example"));
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.ListenOnSocket(new(IPAddress.Loopback, 0), tls.Use));
        await using WebApplication application = builder.Build();
        application.Run(static http => http.Response.WriteAsync(http.Request.Scheme));
        await application.StartAsync();

        Assert.Equal("https", await QueryAsync(tls.Internal.Fingerprint));
        await Assert.ThrowsAsync<HttpRequestException>(() => QueryAsync(new InternalTls().Fingerprint));

        async Task<string> QueryAsync(string fingerprint)
        {
            SocketsHttpHandler handler = new() { UseProxy = false };
            InternalTls.Pin(fingerprint.Equals)(handler);
            using HttpClient http = new(handler);
            return await http.GetStringAsync(application.Urls.Single());
        }
    }

    private ListenerTls Open(IssuedCertificate certificate)
    {
        certificate.Install(_folder.Path);
        return new ListenerTls(new PemFiles(_folder.Of("tls.crt"), _folder.Of("tls.key")), _time);
    }
}
