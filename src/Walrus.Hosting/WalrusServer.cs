using System.Net;
using System.Runtime.ExceptionServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Core.Buffers;
using Walrus.Core.Platforms;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Backups.Restoring;
using Walrus.Hosting.Cloud;
using Walrus.Hosting.Clusters;
using Walrus.Hosting.Dashboard;
using Walrus.Hosting.Gateway;
using Walrus.Hosting.Health;
using Walrus.Hosting.Journals;
using Walrus.Hosting.Options;
using Walrus.Hosting.Outlook;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Process;
using Walrus.Hosting.Recovery;
using Walrus.Hosting.S3;
using Walrus.Hosting.Serving;
using Walrus.Hosting.Silos;
using Walrus.Hosting.Start;
using Walrus.Hosting.Tls;
using Walrus.Hosting.Transport;
using Walrus.Ledger.Stores;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.S3.Catalog;
using Walrus.ServiceDefaults;

namespace Walrus.Hosting;

/// <summary>The server program: it parses the options, runs the roles and returns an exit code.</summary>
internal static class WalrusServer
{
    private const int Stopped = 0;
    private const int Failed = ServerFailure.ExitCode;
    private const int NeverStarts = 2;

    // After the drain, the host's services get this long to stop. That exceeds the limits of S3's last snapshot and of the nodes'
    // listeners together, so the silo still has time to leave. The rest of StopRequest.AfterDrain is for the copies on the disks.
    private static readonly TimeSpan ServicesLimit = TimeSpan.FromSeconds(11);

    // If the ledger's store fails again within this interval, the server exits instead of restarting.
    private static readonly TimeSpan RestartInterval = TimeSpan.FromHours(1);

    // Writes to files and grain state briefly block their threads, so the pool needs a few threads beyond the processor count. Many more
    // would cause constant context switches between CPU-bound threads.
    private const int ThreadsToSpare = 4;

    /// <summary>Runs until SIGTERM or Ctrl-C.</summary>
    /// <param name="configure">Lets a test add its own services to the host.</param>
    /// <returns>
    /// The exit code: 0 after a requested shutdown, 2 if an option or a file is invalid, or 1 for a failure that a restart may fix.
    /// </returns>
    public static async Task<int> RunAsync(string[] args, Action<IHostApplicationBuilder>? configure = null)
    {
        if (OperatingSystem.IsWindows())
            WindowsProcess.UseUnicodeOutput();
        if (WindowsProcess.LacksRuntime)
        {
            await Console.Error.WriteLineAsync($"{WindowsProcess.RuntimeMissing} {WindowsProcess.RuntimeRemedy}");
            return NeverStarts;
        }

        if (BackupCommands.IsAskedFor(args))
            return await BackupCommands.RunAsync(args, (start, addServices) => ServeForRestoreAsync(start, addServices, configure));

        // Register the signal handlers first. Until then, a signal terminates the process immediately.
        using StopRequest stop = new();
        return ServeCommand.IsAskedFor(args)
            ? await new ServeCommand().RunAsync(args, start => ServeAsync(start, configure, stop))
            : await new ServerCommand().RunAsync(args, given => ServeAsync(ServerStart.With(given), configure, stop));
    }

    private static async Task ServeForRestoreAsync(
        ServerStart start, Action<IServiceCollection> addServices, Action<IHostApplicationBuilder>? configure)
    {
        using StopRequest stop = new();
        await ServeAsync(start, configure + (builder => addServices(builder.Services)), stop);
    }

    private static async Task<int> ServeAsync(ServerStart start, Action<IHostApplicationBuilder>? configure, StopRequest stop)
    {
        NativeHeap.LimitArenas();
        ThreadPool.GetMinThreads(out int threads, out int completions);
        ThreadPool.SetMinThreads(threads + ThreadsToSpare, completions);
        TimeProvider time = TimeProvider.System;
        long? restarted = null;
        DatabaseWait database = new(time, Console.Error);
        ServerStart first = start;
        while (!stop.IsMade)
        {
            ConsoleLog log = new();
            try
            {
                return await ServeAsync(start, configure, stop, log, database);
            }
            catch (Exception) when (stop.IsMade)
            {
                // A stop request cancels all work, including the startup.
                return Stopped;
            }
            catch (StateStoreException ex) when (restarted is not { } last || time.GetElapsedTime(last) > RestartInterval)
            {
                // Restart the host, so that nothing reads the ledger while its store is rebuilt.
                await Console.Error.WriteLineAsync($"{ServerFailure.Explain(ex)} The server is restarting.");
                restarted = time.GetTimestamp();
            }
            catch (RecoveryRestartException exception)
            {
                // An operator's consent to an older ledger applied to the first start only.
                await Console.Error.WriteLineAsync(exception.Message);
                start = first with { ReadOptions = configuration => first.ReadOptions(configuration) with { LedgerWasRestored = false } };
            }
            catch (Exception ex) when (!log.IsServing && database.Explains(ex))
            {
                await database.PauseAfterAsync(ex, stop.Token);
            }
            catch (Exception exception)
            {
                string cause = ServerFailure.Explain(exception);
                await Console.Error.WriteLineAsync(log.HasLevels ? $"{cause}{Environment.NewLine}{exception}" : cause);
                return !log.IsServing && ServerFailure.IsLasting(exception) ? NeverStarts : Failed;
            }
        }

        return Stopped;
    }

    private static async Task<int> ServeAsync(
        ServerStart start, Action<IHostApplicationBuilder>? configure, StopRequest stop, ConsoleLog log, DatabaseWait database)
    {
        // Disable configuration reloading for this host and those of all listeners. Otherwise each would watch every folder below the
        // current directory for changes to appsettings.json.
        Environment.SetEnvironmentVariable("DOTNET_hostBuilder__reloadConfigOnChange", "false");
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        log.Configure(builder.Logging, builder.Configuration);
        ServerOptions options = start.ReadOptions(builder.Configuration);
        FileDescriptors.Require(FileDescriptors.Limit, options.HostedNodes, Console.Error.WriteLine);
        MemoryPlan.Current = MemoryOptions.Plan(options, MemoryPlan.AvailableBytes, Console.Error.WriteLine);
        Task warmHttp = Task.Run(() => WarmUp.HttpAsync(stop));
        Task warmSerializer = warmHttp.ContinueWith(static _ => WarmUp.ActorSerializer(), TaskScheduler.Default);
        await using ServerProcess process = await ServerProcess.OpenAsync(
            options, TimeProvider.System, Console.Error,
            () => database.UntilAvailableAsync(DatabaseWait.ListNeeded(options, builder.Configuration), stop.Token), stop.Token);
        options = process.Options;
        foreach (string fault in process.Parts.Faults)
            await Console.Error.WriteLineAsync(fault);
        Task warmUp = Task.Run(() => WarmUp.LedgerAndEncoder(process.Parts));
        Configure(builder, options, process);
        builder.Services.AddSingleton<IHostLifetime>(stop);
        if (NativeHeap.IsGlibc)
            builder.Services.AddJob<NativeHeap>();
        configure?.Invoke(builder);
        await warmHttp;
        using IHost host = builder.Build();
        return await RunHostAsync(host, process, stop, log, async () =>
        {
            await Task.WhenAll(warmSerializer, warmUp);
            await start.AnnounceAsync(process, host.Services);
        });
    }

    private static async Task<int> RunHostAsync(IHost host, ServerProcess process, StopRequest stop, ConsoleLog log, Func<Task> announce)
    {
        IHostApplicationLifetime lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();
        using CancellationTokenRegistration stopping = stop.Token.Register(() =>
        {
            bool drains = log.IsServing;
            log.Stop();
            if (!drains)
                lifetime.StopApplication();
        });
        Exception? deletion = null;
        using CancellationTokenRegistration deleted =
            lifetime.ApplicationStopping.Register(() => deletion = EndIfDeleted(host.Services, process, stop));
        // The dashboard awaits this task when it starts.
        _ = host.Services.GetService<DashboardHost>()?.PrepareAsync();
        try
        {
            await StartAsync(host, stop.Token);
            await announce();
            stop.Drain = process.Options.Drain;
            log.IsServing = !stop.IsMade;
            using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop.Token, lifetime.ApplicationStopping);
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, ending.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
            if (process.StopCause is RecoveryRestartException)
                log.Stop();
            await StopAsync(host, stop.EndDrain);
        }
        catch (Exception) when ((deletion ?? process.StopCause) is { } cause)
        {
            ExceptionDispatchInfo.Throw(cause);
        }

        if (!stop.IsMade && (deletion ?? process.StopCause ?? FailureOf(host)) is { } failure)
            ExceptionDispatchInfo.Throw(failure);
        return stop.IsMade ? Stopped : Failed;
    }

    /// <summary>
    /// Limits the shutdown of a server whose files are gone, because its parts may wait for those files forever. Returns that failure. It
    /// takes precedence over a failed state store, whose restart would create the folder again.
    /// </summary>
    private static FileNotFoundException? EndIfDeleted(IServiceProvider services, ServerProcess process, StopRequest stop)
    {
        FileNotFoundException? deletion = DeletionWatch.Find(process.Parts.Journal, services.GetService<ISqlEngine>());
        if (deletion is not null)
            stop.EndInTime(Failed, deletion.Message);
        return deletion;
    }

    internal static async Task StartAsync(IHost host, CancellationToken stop)
    {
        try
        {
            await host.StartAsync(stop);
        }
        catch (Exception exception)
        {
            await host.StopAsync(CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            // A failed background service only cancels the startup, so throw its exception instead.
            if (exception is OperationCanceledException && FailureOf(host) is { } cause)
                throw cause;
            throw;
        }
    }

    /// <summary>Drains the requests, and only then tells the host's services to stop, whose time limit begins at that moment.</summary>
    internal static async Task StopAsync(IHost host, Action? drained = null)
    {
        try
        {
            await host.Services.GetRequiredService<RequestDrain>().RunAsync();
        }
        finally
        {
            drained?.Invoke();
            await host.StopAsync(CancellationToken.None);
        }
    }

    internal static Exception? FailureOf(IHost host) => host.Services.GetServices<IHostedService>()
        .OfType<BackgroundService>()
        .Select(static service => service.ExecuteTask?.Exception?.InnerException)
        .FirstOrDefault(static failure => failure is not null);

    internal static void Configure(HostApplicationBuilder builder, ServerOptions options, ServerProcess process)
    {
        builder.Configuration[Tracing.TraceAllKey] = $"{options.TracesAll}";
        builder.AddServiceDefaults(ServiceOf(options.Roles), InstanceOf(options, process));
        builder.Services.Configure<HostOptions>(static host =>
        {
            host.ShutdownTimeout = ServicesLimit;
            host.BackgroundServiceExceptionBehavior = BackgroundServiceExceptionBehavior.StopHost;
        });
        builder.Services.AddSingleton(provider => new RequestDrain(provider, options.Drain, TimeProvider.System));
        ImpliedSettings.AddTo(builder.Configuration, options);
        KeyedAzureClients.Add(builder, options.AzureSettings);
        builder.Services.AddDisks(options, process.Parts);
        builder.Services.AddRecovery(options, process.Parts);
        builder.Services.AddPruning(options, process.Parts);
        builder.Services.AddDiskOutlook(options, process.Parts);
        builder.Services.AddSingleton(provider => new DeletionWatch(process.Parts.Journal, provider.GetService<ISqlEngine>()));
        builder.Services.AddJob<DeletionWatch>();
        builder.Services.AddSingleton(process.History);
        if (options.ClusterSecret is not null || options.KeysFolder is not null)
            builder.Services.AddSingleton(new KeyLocation(options.ClusterSecret is null ? Path.GetFullPath(options.KeysFolder!) : null));
        ReplacementMonitor.AddIfNoted(builder.Services, options, process.Parts);
        OrleansDefaults.Apply(builder.Configuration, options.DataFolder, static warning => Console.Error.WriteLine(warning));
        ListenerTls? tls = AddTls(builder.Services, options);
        ListenerTls? gatewayTls = options.HasPrivateGateway ? null : tls;
        builder.UseOrleans(silo =>
        {
            if (!options.IsCluster)
                silo.UseLoneSilo();
            else
                silo.UseWalrusCluster(options, builder.Configuration);
            silo.UseWalrusRoles(process.Parts.Nodes, options.IsCluster && process.Parts.Gateway is { } gateway
                ? ClusterGateways.Describe(
                    gateway.SpoolFolder, new IPEndPoint(options.Bind, options.GatewayPort), gatewayTls?.Internal.Fingerprint)
                : null);
        });
        PostgresConnections.AddTo(builder.Services, options);
        StandbyMonitor.AddIfUsed(builder.Services, options);
        builder.Services.AddAzureJobs(options);
        builder.Services.AddSingleton(options.GatewaySettings.Proxies);
        if (options.Roles.HasFlag(ServerRoles.Gateway))
            builder.Services.AddSingleton<IGatewayListener>(
                new SocketGatewayListener(new(options.Bind, options.GatewayPort)) { Tls = gatewayTls });
        string?[] warnings = [OpenGateway.Describe(options), ContainerFolders.OfProcess?.DescribeRisk(options)];
        if (warnings.OfType<string>().ToArray() is [_, ..] texts)
            builder.Services.AddSingleton(new ProcessWarnings(texts));
        builder.AddWalrus(process.Parts);
        RestoreWatch.AddTo(builder.Services, options);
        DatabaseWatch.AddIfInCluster(builder.Services, options, process.Parts);
        ProcessBookmarks.AddIfShared(builder.Services, options);
        builder.Services.AddIncidentMessages(options);
        ConversionOffer.AddIfDefaultIsBalanced(builder.Services, options);
    }

    private static ListenerTls? AddTls(IServiceCollection services, ServerOptions options)
    {
        // A gateway forwards uploads to gateways that use TLS even if it has no certificate itself.
        services.AddSingleton(ClusterGateways.Trust);
        if (options.Tls is not { } files)
            return null;
        ListenerTls tls = new(files, TimeProvider.System);
        services.AddSingleton(tls);
        services.AddSingleton(process => ActivatorUtilities.CreateInstance<CertificateMonitor>(process, TimeProvider.System));
        services.AddJob<CertificateMonitor>();
        return tls;
    }

    private static string ServiceOf(ServerRoles roles) => (roles & ~(ServerRoles.Dashboard | ServerRoles.S3)) switch
    {
        ServerRoles.Node => "walrus-node",
        ServerRoles.Gateway => "walrus-gateway",
        0 => roles.HasFlag(ServerRoles.S3) ? "walrus-s3" : "walrus-dashboard",
        _ => "walrus",
    };

    // A genesis file may give a node another name than its index suggests.
    private static string InstanceOf(ServerOptions options, ServerProcess process) =>
        options.HostsOneNode && process.Parts.Nodes is [{ Node.Name: { } node }] ? node : options.HostName;
}
