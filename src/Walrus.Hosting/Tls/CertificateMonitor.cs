using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Walrus.Client.Health;
using Walrus.Hosting.Options;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Hosting.Tls;

/// <summary>Reloads the listeners' certificate when its files change, and reports a renewal that has failed or is overdue.</summary>
internal sealed class CertificateMonitor(ListenerTls tls, HealthRegistry health, TimeProvider time) : IJob
{
    private static readonly TimeSpan MaxNotice = TimeSpan.FromDays(14);

    public JobOptions Options { get; } = new("tls_certificate") { NeedsLedger = false, StartsAtOnce = true };

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public void Check()
    {
        health.Report(Problems.CertificateReloadFailed, Reload());

        X509Certificate2 certificate = tls.Certificate;
        TimeSpan left = certificate.NotAfter.ToUniversalTime() - time.GetUtcNow().UtcDateTime;
        // Tools renew a certificate when a third of its lifetime is left, so short-lived certificates need a shorter warning period.
        TimeSpan sixth = (certificate.NotAfter - certificate.NotBefore) / 6;
        bool isExpired = left < TimeSpan.Zero, isDue = !isExpired && left < sixth && left < MaxNotice;
        string when = $"on {PemCertificate.Show(certificate.NotAfter)}. Renew {tls.Files.Certificate}; the server reloads it by itself.";
        health.Report(Problems.CertificateExpiring, isDue ? $"The TLS certificate expires {when}" : null);
        health.Report(Problems.CertificateExpired, isExpired ? $"The TLS certificate expired {when}" : null);
    }

    public Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        Check();
        return Task.FromResult(StepResult.Done);
    }

    private string? Reload()
    {
        try
        {
            // Like other tools, renew the certificate when a third of its lifetime is left.
            X509Certificate2 current = tls.Certificate;
            if (time.GetUtcNow() > current.NotAfter - (current.NotAfter - current.NotBefore) / 3)
                tls.Files.Renew?.Invoke(time.GetUtcNow());
            tls.Reload();
            return null;
        }
        catch (Exception ex) when (ex is OptionException or CryptographicException or IOException or UnauthorizedAccessException)
        {
            return $"{ex.Message} The previous certificate stays in use.";
        }
    }
}
