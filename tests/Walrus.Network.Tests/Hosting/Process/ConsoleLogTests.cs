using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Options;
using OpenTelemetry.Logs;
using Walrus.Hosting.Process;

namespace Walrus.Network.Tests.Hosting.Process;

public sealed class ConsoleLogTests
{
    private readonly ConsoleLog _log = new();
    private readonly LoggerFilterOptions _rules;

    public ConsoleLogTests()
    {
        ServiceCollection services = new();
        services.AddLogging(logging => _log.Configure(logging, new ConfigurationBuilder().Build()));
        using ServiceProvider provider = services.BuildServiceProvider();
        _rules = provider.GetRequiredService<IOptions<LoggerFilterOptions>>().Value;
    }

    [Theory]
    [InlineData("Walrus.Grains", LogLevel.Warning, true, true)]
    [InlineData("Walrus.Grains", LogLevel.Information, false, false)]
    [InlineData("Orleans.Runtime", LogLevel.Error, true, true)]
    [InlineData("Orleans.Runtime", LogLevel.Warning, false, true)]
    [InlineData("Orleans.Runtime", LogLevel.Information, false, false)]
    [InlineData("Microsoft.AspNetCore.Antiforgery.DefaultAntiforgery", LogLevel.Error, false, false)]
    [InlineData("Orleans.Runtime.GrainDirectory.ClientDirectory", LogLevel.Error, false, false)]
    [InlineData("Microsoft.Extensions.Diagnostics.HealthChecks.DefaultHealthCheckService", LogLevel.Error, false, false)]
    public void Logs_are_filtered_by_category_and_level_while_serving(string category, LogLevel level, bool isShown, bool isSent)
    {
        _log.IsServing = true;
        Assert.Equal(
            (isShown, isSent), (Passes<ConsoleLoggerProvider>(category, level), Passes<OpenTelemetryLoggerProvider>(category, level)));
    }

    [Theory]
    [InlineData("Walrus.Grains", LogLevel.Warning, true, true)]
    [InlineData("Orleans.Runtime", LogLevel.Error, false, true)]
    [InlineData("Orleans.Runtime", LogLevel.Warning, false, false)]
    public void Orleans_logs_are_filtered_more_strictly_during_startup(string category, LogLevel level, bool isShown, bool isSent) =>
        Assert.Equal(
            (isShown, isSent), (Passes<ConsoleLoggerProvider>(category, level), Passes<OpenTelemetryLoggerProvider>(category, level)));

    private bool Passes<TProvider>(string category, LogLevel level) =>
        _rules.Rules.Single(static rule => rule.ProviderName == typeof(TProvider).FullName).Filter!(
            typeof(TProvider).FullName, category, level);
}
