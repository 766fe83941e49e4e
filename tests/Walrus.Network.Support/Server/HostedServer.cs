using System.Collections.Concurrent;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Walrus.Hosting;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Process;
using Walrus.Hosting.Serving;
using Walrus.Hosting.Silos;
using Walrus.Testing;

namespace Walrus.Network.Support.Server;

/// <summary>
/// Runs the server inside the test process, with real options, files and sockets. It starts quickly, because its code is compiled once for
/// all tests. Tests of kills, signals, exit codes and output use <see cref="ServerProcessHandle"/> instead.
/// </summary>
internal sealed class HostedServer(ServerOptions options, ServerProcess process, IHost host, IReadOnlyCollection<string> log)
    : IAsyncDisposable
{
    private bool _isStopped;

    public HttpClient Gateway { get; } =
        new() { BaseAddress = new Uri($"http://127.0.0.1:{options.GatewayPort}"), Timeout = TimeSpan.FromMinutes(2) };

    public IServiceProvider Services => host.Services;

    /// <summary>The warnings and errors that the server has logged.</summary>
    public IReadOnlyCollection<string> Log => log;

    public static Task<HostedServer> StartAsync(ServerPorts ports, string data, params string[] more) =>
        StartAsync(ServerProcessHandle.Arguments(ports, data, more), environment: null);

    public static async Task<HostedServer> StartAsync(
        IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment, Action<IServiceCollection>? replace = null,
        TimeProvider? time = null, AzureAccess? azure = null, IDiskHardware? hardware = null, CancellationToken? waitsForRecovery = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        foreach ((string name, string value) in environment ?? new Dictionary<string, string>())
            builder.Configuration[name.Replace("__", ":", StringComparison.Ordinal)] = value;
        Assert.Equal(0, await new ServerCommand().RunAsync([.. arguments], given =>
        {
            builder.Configuration.AddInMemoryCollection(given);
            return Task.FromResult(0);
        }));
        ServerOptions options = ServerOptions.From(builder.Configuration);
        if (azure is not null)
            options = options with { AzureSettings = options.AzureSettings with { Access = new(azure) } };
        if (hardware is not null)
            options = options with { Hardware = hardware };
        return await StartAsync(builder, options, replace, time, waitsForRecovery);
    }

    /// <summary>Starts a server as <c>walrus serve</c> does.</summary>
    public static Task<HostedServer> ServeAsync(
        ServeRequest request, IDiskHardware hardware, Dictionary<string, string>? settings = null,
        Action<IServiceCollection>? replace = null, bool isDevelopment = false, TimeProvider? time = null)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        foreach ((string key, string value) in settings ?? [])
            builder.Configuration[key] = value;
        ServerOptions options = new ServePlan(request, builder.Configuration, TimeProvider.System).Make();
        options.Served!.PrepareFolder();
        options = options with { Hardware = hardware, Dev = isDevelopment, ConvertsToDev = isDevelopment };
        return StartAsync(builder, options, replace, time);
    }

    /// <summary>Opens a server's parts. Without a token that limits the wait for the right database, that wait is a refusal.</summary>
    public static async Task<ServerProcess> OpenAsync(ServerOptions options, TimeProvider time, CancellationToken? waitsForRecovery = null)
    {
        await using TextWriter console = waitsForRecovery is null ? new RefusingConsole() : new StringWriter();
        return await ServerProcess.OpenAsync(options, time, console, static () => Task.CompletedTask, waitsForRecovery ?? default);
    }

    /// <summary>Starts a server as the program does for a command, such as <c>restore --from</c>.</summary>
    public static async Task<HostedServer> StartAsync(
        ServerStart start, Dictionary<string, string> settings, Action<IServiceCollection> add, TimeProvider? time, IDiskHardware? hardware)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(settings!);
        ServerOptions options = start.ReadOptions(builder.Configuration);
        HostedServer server = await StartAsync(builder, options with { Hardware = hardware ?? options.Hardware }, add, time);
        await server.AnnounceAsync(start);
        return server;
    }

    private Task AnnounceAsync(ServerStart start) => start.AnnounceAsync(process, host.Services);

    private static async Task<HostedServer> StartAsync(
        HostApplicationBuilder builder, ServerOptions options, Action<IServiceCollection>? replace, TimeProvider? time,
        CancellationToken? waitsForRecovery = null)
    {
        time ??= TimeProvider.System;
        ServerProcess process = await OpenAsync(options, time, waitsForRecovery);
        IHost? host = null;
        try
        {
            options = process.Options;
            Logger logger = new();
            builder.Logging.SetMinimumLevel(LogLevel.Warning).AddProvider(logger);
            WalrusServer.Configure(builder, options, process);
            builder.Services.CollectOnlyOwnMetrics();
            replace?.Invoke(builder.Services);
            host = builder.Build();
            await WalrusServer.StartAsync(host, CancellationToken.None);
            return new HostedServer(options, process, host, logger.Lines);
        }
        catch
        {
            host?.Dispose();
            await process.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Asserts that a server refuses to start, and returns the message that the program prints before it exits with code 2.
    /// </summary>
    public static async Task<string> RefusalAsync(
        IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment = null, IDiskHardware? hardware = null)
    {
        Exception? failure = await Record.ExceptionAsync(
            async () => await (await StartAsync(arguments, environment, hardware: hardware)).DisposeAsync());
        Assert.True(failure is not null, "The server has started.");
        Assert.True(ServerFailure.IsLasting(failure), $"The program would ask for a restart: {failure}");
        string line = ServerFailure.Explain(failure);
        Assert.DoesNotContain('\n', line);
        return line;
    }

    /// <summary>Returns the banner that the program prints when it is ready.</summary>
    public string PrintBanner()
    {
        using StringWriter banner = new();
        StartBanner.Print(banner, options, process, host.Services);
        return banner.ToString();
    }

    /// <summary>Stops the server as SIGTERM would, and closes the data folder. Fails if the server had already stopped by itself.</summary>
    public async Task StopAsync()
    {
        bool gaveUp = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested;
        Exception? failure = WalrusServer.FailureOf(host);
        await DisposeAsync();
        Assert.False(gaveUp, $"The server stopped by itself. {failure}");
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isStopped, true))
            return;
        Gateway.Dispose();
        // Stopping may time out on a busy machine. Ignore that, as the real server does.
        await WalrusServer.StopAsync(host)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await ((IAsyncDisposable)host).DisposeAsync();
        await process.DisposeAsync();
        using SqliteConnection grainState = new(
            new SqliteConnectionStringBuilder { DataSource = Path.Combine(options.DataFolder!, OrleansDefaults.FileName) }
                .ConnectionString);
        SqliteConnection.ClearPool(grainState);
    }

    private sealed class RefusingConsole : StringWriter
    {
        public override Task WriteLineAsync(string? value) => throw new OptionException(value!);
    }

    private sealed class Logger : ILoggerProvider, ILogger
    {
        private readonly Action<string> _serverLog = ServerLog.Open();

        public ConcurrentQueue<string> Lines { get; } = new();

        public ILogger CreateLogger(string categoryName) => this;

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            string line = $"{logLevel}: {formatter(state, exception)} {exception}";
            Lines.Enqueue(line);
            _serverLog(line);
        }

        public void Dispose() { }
    }
}

/// <summary>The clock of a machine whose date is wrong.</summary>
internal sealed class ShiftedClock(TimeSpan by) : TimeProvider
{
    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + by;
}
