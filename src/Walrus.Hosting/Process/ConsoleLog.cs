using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using OpenTelemetry.Logs;

namespace Walrus.Hosting.Process;

/// <summary>
/// Filters the logs. The console shows Walrus warnings. It shows library errors only while the server is serving, because a failed start is
/// summarized in one line and aborted connections are expected during shutdown. A collector always receives library errors, and receives
/// library warnings while the server is serving. Levels in <c>Logging:LogLevel</c> replace these filters.
/// </summary>
internal sealed class ConsoleLog
{
    private const string OwnCategories = "Walrus";

    private static readonly string[] Repetitive =
    [
        // DerivedGrainStorage reports failures of the provider.
        "Orleans.Storage",
        // The server prints the cause of its exit as its last line.
        "Microsoft.Extensions.Hosting",
        // The response of /health contains the same information.
        "Microsoft.Extensions.Diagnostics.HealthChecks",
        // A page that stayed open over a restart sends the token of the previous process, and gets a new one.
        "Microsoft.AspNetCore.Antiforgery",
        // DeadSilos, MembershipMonitor and GivenUpProcess report membership changes once. Orleans logs a stack trace for each attempt.
        "Orleans.Runtime.MembershipService",
        // Each DeadSilos probe appears as a failed handshake, and SiloTls already reports invalid certificates.
        "Orleans.Connections.Security",
        // These log a stack trace for each call to a dead process. The caller gets the same failure, and DeadSilos names the process.
        "Orleans.Messaging",
        "Orleans.Runtime.GrainCallCancellationManager",
        // This logs a stack trace if it sends its routes to a process that has just died. It then sends them to the next process.
        "Orleans.Runtime.GrainDirectory.ClientDirectory",
        // Orleans retries the placement of such calls.
        "Polly",
    ];

    private volatile bool _isServing;
    private volatile bool _isStopping;

    /// <summary>Whether the server has started and is not stopping.</summary>
    public bool IsServing
    {
        get => _isServing;
        set => _isServing = value;
    }

    /// <summary>Hides warnings from now on, because shutdown aborts requests on purpose.</summary>
    public void Stop() => (_isStopping, _isServing) = (true, false);

    /// <summary>
    /// Whether log levels are configured. If so, the operator is assumed to be debugging, and failures include stack traces.
    /// </summary>
    public bool HasLevels { get; private set; }

    /// <summary>Adds the log filters to a host, and makes its messages safe to print.</summary>
    public void Configure(ILoggingBuilder logging, IConfiguration configuration)
    {
        logging.Services.AddSingleton<LoggerFactory>().AddSingleton<ILoggerFactory, VisibleLoggerFactory>();
        logging.SetMinimumLevel(LogLevel.Warning);
        HasLevels = NamesLevels(configuration);
        if (HasLevels)
            return;
        logging.AddFilter<ConsoleLoggerProvider>(Shows);
        logging.AddFilter<OpenTelemetryLoggerProvider>(Sends);
    }

    private bool Shows(string? category, LogLevel level)
    {
        if (category?.StartsWith(OwnCategories, StringComparison.Ordinal) == true)
            return level >= (_isStopping ? LogLevel.Error : LogLevel.Warning);
        return _isServing && level >= LogLevel.Error && !IsRepetitive(category);
    }

    private bool Sends(string? category, LogLevel level) =>
        Shows(category, level) || (level >= (_isServing ? LogLevel.Warning : LogLevel.Error) && !IsRepetitive(category));

    private static bool IsRepetitive(string? category) =>
        Repetitive.Any(name => category?.StartsWith(name, StringComparison.Ordinal) == true);

    private static bool NamesLevels(IConfiguration configuration) => configuration.GetSection("Logging").AsEnumerable()
        .Any(static setting => setting.Value is not null && setting.Key.Contains(":LogLevel:", StringComparison.OrdinalIgnoreCase));
}
