using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Walrus.Gateway.Administration;

/// <summary>
/// Tracks whether an operator has taken this gateway out of service. A drained gateway still serves requests, but reports itself as
/// unhealthy so that load balancers choose another gateway.
/// </summary>
internal sealed class GatewayDrain : IHealthCheck
{
    private volatile bool _isOn;

    /// <summary>Whether the gateway is drained.</summary>
    public bool IsOn
    {
        get => _isOn;
        set => _isOn = value;
    }

    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(IsOn ? HealthCheckResult.Unhealthy("the gateway is drained") : HealthCheckResult.Healthy());
}
