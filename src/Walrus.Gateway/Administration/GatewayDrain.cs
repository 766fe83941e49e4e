using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Walrus.Gateway.Administration;

/// <summary>
/// Whether an operator takes this gateway out of service. It still answers, but is not healthy: load balancers look for another one.
/// </summary>
public sealed class GatewayDrain : IHealthCheck
{
    private volatile bool _isOn;

    /// <summary>Whether requests should go elsewhere.</summary>
    public bool IsOn
    {
        get => _isOn;
        set => _isOn = value;
    }

    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(IsOn ? HealthCheckResult.Unhealthy("the gateway is drained") : HealthCheckResult.Healthy());
}
