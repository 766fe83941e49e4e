using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Walrus.Client.Health;
using Walrus.Runtime.Operations.Health;
using Walrus.ServiceDefaults;

namespace Walrus.Hosting.Parts;

/// <summary>
/// The health check of one listener. It lists all problems of the process, and is Unhealthy if any of them stops the listener's role.
/// </summary>
internal sealed class ProcessHealth(HealthRegistry registry, ListenerRoles role) : IHealthCheck
{
    /// <summary>Makes the <c>/health</c> of a listener report the problems of its process.</summary>
    public static void AddTo(WebApplicationBuilder listener, IServiceProvider process, ListenerRoles role) =>
        listener.Services.AddHealthChecks().AddCheck("process", new ProcessHealth(process.GetRequiredService<HealthRegistry>(), role));

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(Check());

    /// <summary>Writes the health response for a listener that has no routing, and therefore no health check middleware.</summary>
    public Task AnswerAsync(HttpContext http)
    {
        HealthCheckResult result = Check();
        HealthReportEntry entry = new(result.Status, result.Description, TimeSpan.Zero, exception: null, result.Data);
        http.Response.StatusCode = result.Status == HealthStatus.Unhealthy
            ? StatusCodes.Status503ServiceUnavailable
            : StatusCodes.Status200OK;
        http.Response.Headers.CacheControl = "no-store";
        return http.WriteHealthAsync(new HealthReport(new Dictionary<string, HealthReportEntry> { ["process"] = entry }, TimeSpan.Zero));
    }

    private HealthCheckResult Check()
    {
        IReadOnlyList<ActiveProblem> problems = registry.Check();
        if (problems.Count == 0)
            return HealthCheckResult.Healthy();

        bool isStopped = problems.Any(active => active.Problem.Kind.Stops.HasFlag(role));
        HealthStatus status = isStopped ? HealthStatus.Unhealthy : HealthStatus.Degraded;
        string reasons = string.Join('\n', problems.Select(static active => $"{active.Problem.Name}: {active.Reason}"));
        string names = string.Join('\n', problems.Select(static active => active.Problem.Name).Distinct());
        return new HealthCheckResult(
            status, reasons, data: new Dictionary<string, object> { [DefaultEndpoints.PublicDescription] = names });
    }
}
