using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using OpenTelemetry.Logs;

namespace Walrus.Hosting.Process;

/// <summary>
/// The console shows our own warnings, and the errors of libraries while the server serves. What they say of a start that
/// fails or of connections that a stop cuts is said in one line, or expected. A collector gets the errors of libraries always, and their
/// warnings while the server serves. Levels in the configuration (<c>Logging:LogLevel</c>) replace all this.
/// </summary>
internal sealed class ConsoleLog
{
    private const string OwnCategories = "Walrus";

    private static readonly string[] Repetitive =
    [
        // DerivedGrainStorage says what a failure of the provider means.
        "Orleans.Storage",
        // The last line says what ended the server.
        "Microsoft.Extensions.Hosting",
        // The answer of /health says it.
        "Microsoft.Extensions.Diagnostics.HealthChecks",
        // A page that stayed open over a restart sends the token of the previous process, and gets a new one.
        "Microsoft.AspNetCore.Antiforgery",
        // DeadSilos, MembersWatch and GivenUpProcess say once who lives and who does not; Orleans writes a stack for each try.
        "Orleans.Runtime.MembershipService",
        // Each probe of DeadSilos is a failed handshake. SiloTls reports a wrong certificate.
        "Orleans.Connections.Security",
        // A stack for each call to a process that is gone. The caller gets the same failure, and DeadSilos names the process.
        "Orleans.Messaging",
        "Orleans.Runtime.GrainCallCancellationManager",
        // Orleans retries the placement of such calls.
        "Polly",
        // No actor has reminders.
        "Orleans.Runtime.ReminderService",
    ];

    private volatile bool _isServing;
    private volatile bool _isStopping;

    /// <summary>Whether the server has started and is not stopping.</summary>
    public bool IsServing
    {
        get => _isServing;
        set => _isServing = value;
    }

    /// <summary>From now on requests are cut short on purpose: their warnings are not shown.</summary>
    public void Stop() => (_isStopping, _isServing) = (true, false);

    /// <summary>Whether the configuration names levels: then the operator is debugging, and failures show their stack.</summary>
    public bool HasLevels { get; private set; }

    /// <summary>Adds the levels to a host's log.</summary>
    public void Configure(ILoggingBuilder logging, IConfiguration configuration)
    {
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
