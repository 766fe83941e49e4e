using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Walrus.Client.Files;
using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.Hosting.Backups.Restoring;
using Walrus.Hosting.Backups.Runs;
using Walrus.Hosting.Cloud;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Recovery;
using Walrus.Hosting.Serving;

namespace Walrus.Hosting.Backups;

/// <summary>
/// Implements <c>Walrus.Server backup</c> and <c>restore</c>, which <c>walrus</c> runs under the same names. They read the options and the
/// configuration as the server does, so they find the same stores.
/// </summary>
internal sealed partial class BackupCommands(TextWriter output, TextWriter error, Func<IConfigurationBuilder> configure)
{
    private const int Done = 0, Failed = 1, WrongUsage = 2;

    private static readonly string[] ShownOptions = ["data", "disks", "keys", "genesis", "journal", "ledger-folder"];

    private readonly Argument<string> _file = new("FILE") { Description = "The archive." };
    private readonly Option<bool> _json = new("--json") { Description = "Print the result as JSON." };
    private readonly Option<bool> _withoutPacked = new("--without-packed") { Description = "Leave out the bytes of S3 files in quilts." };
    private readonly Option<bool> _replace = new("--replace") { Description = "Move an existing ledger, names or different keys aside." };
    private readonly Option<bool> _fromDisks = new("--from-disks")
    {
        Description = "Rebuild the data folder from the server's --disks. FILE or --from then gives only the keys.",
    };

    private readonly Option<bool> _discardNewer =
        new("--discard-newer") { Description = "Go back although the disks or the data folder have a newer ledger." };

    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Print what the restore would do, and change nothing." };
    private readonly Option<bool> _yes = new("--yes") { Description = "Do not ask before the restore." };

    private readonly Option<string> _only =
        new Option<string>("--only") { Description = "Restore one part." }.AcceptOnlyFromAmong("keys", "ledger", "names");

    private readonly Option<TimeSpan?> _hold = new("--hold")
    {
        Description = "Leave encrypted S3 files out, and have the server keep their quilts this long, such as 30d.",
        HelpName = "DURATION",
        CustomParser = static given => ParseLifetime(given, "--hold"),
    };

    /// <summary>Reads a line that the operator types. This is null if there is no terminal.</summary>
    public Func<string?>? ReadAnswer { get; init; }

    public static bool IsAskedFor(string[] args) => args is ["backup" or "restore", ..];

    public static Task<int> RunAsync(string[] args, RunServer runServer) =>
        new BackupCommands(Console.Out, Console.Error, static () => Host.CreateApplicationBuilder().Configuration)
        {
            ReadAnswer = Console.IsInputRedirected || Console.IsErrorRedirected ? null : Console.ReadLine,
            RunServer = runServer,
        }.InvokeAsync(args);

    public async Task<int> InvokeAsync(string[] args)
    {
        if (TargetCommands.IsAskedFor(args))
            return await InvokeAsync(new TargetCommands(output, error, configure, TimeProvider.System).Create(args, GuardAsync), args);

        bool isBackup = args[0] == "backup";
        Command command = isBackup
            ? new("backup", "Writes the keys, the ledger and S3's names into one archive. --to also copies the files.") { _file, _hold }
            : CreateRestore();
        _file.Validators.Add(RequireFile);
        command.Options.Add(_withoutPacked);
        command.Options.Add(_json);
        ServerArguments server = new(command, option => ShownOptions.Contains(option.Name) || (!isBackup && option.Name == "take-over"));
        command.SetAction((parsed, cancellationToken) => GuardAsync(async () =>
        {
            IConfiguration configuration = configure().AddInMemoryCollection(server.Given(parsed)).Build();
            ServerOptions options = ServedBackups.ReadOptions(configuration);
            await EntraSignIn.ApplyAsync(options.AzureSettings, cancellationToken);
            if (!isBackup && parsed.GetValue(_from) is not null && !parsed.GetValue(_fromDisks))
                return await RestoreFromTargetAsync(options, configuration, parsed, server.GivenByName(parsed), cancellationToken);
            return isBackup
                ? await BackUpAsync(options, parsed, cancellationToken)
                : await RestoreAsync(options, configuration, parsed, RepeatOptions(server.GivenByName(parsed)), cancellationToken);
        }));
        return await InvokeAsync(command, args);
    }

    private async Task<int> InvokeAsync(Command command, string[] args)
    {
        ParseResult result = new RootCommand { command }.Parse(args, ServerArguments.Parsing);
        InvocationConfiguration invocation = new() { Output = output, Error = error, EnableDefaultExceptionHandler = false };

        // After Ctrl-C, the server of --from needs time to stop, and has a limit of its own.
        if (result.GetResult(_from) is not null)
            invocation.ProcessTerminationTimeout = TimeSpan.FromHours(1);
        if (result.Errors.Count == 0)
            return await result.InvokeAsync(invocation);

        await error.WriteLineAsync($"Error: {ServerArguments.DescribeError(result, args)} See --help.");
        return WrongUsage;
    }

    private Command CreateRestore()
    {
        Command command = new("restore", "Restores a backup, or the recovery copies on the disks. The server must be stopped.")
        {
            _file, _from, _keyFile, _backup, _fromDisks, _only, _replace, _discardNewer, _dryRun, _yes,
        };
        _file.Arity = ArgumentArity.ZeroOrOne;
        command.Validators.Add(result =>
        {
            bool fromDisks = result.GetValue(_fromDisks);
            if (FindMisuseOfTarget(result) is { } misuse)
                result.AddError(misuse);
            else if (!fromDisks && result.GetResult(_from) is null && result.GetResult(_file) is not { Tokens.Count: > 0 })
                result.AddError("Name the archive as FILE, or use --from-disks or --from.");
            else if (fromDisks && result.GetResult(_only) is { Tokens: [{ Value: not "keys" }] })
                result.AddError("--from-disks restores the ledger and the names together. Leave out --only, or use --only keys.");
        });
        return command;
    }

    /// <summary>Rejects pipes, because an archive is renamed when it is complete and is verified in full before a restore.</summary>
    private static void RequireFile(ArgumentResult file)
    {
        if (file.Tokens is [{ Value: "-" or "/dev/stdin" or "/dev/stdout" }])
            file.AddError("The archive must be a file: it cannot be standard input or output.");
    }

    public static TimeSpan? ParseLifetime(ArgumentResult given, string option)
    {
        // The one-hour minimum also rejects "1m" (one minute), which a user may have meant as one month.
        string text = given.Tokens[0].Value;
        if (Quantity.TryParseDuration(text, out TimeSpan time) && time >= TimeSpan.FromHours(1) && time <= S3HoldBody.MaxDuration)
            return time;
        given.AddError($"{option} takes a duration from 1h to 10y, such as 30d or 6mo, not '{text.Visible()}'.");
        return null;
    }

    /// <summary>Runs the work with a progress log, which is stopped before the result is printed.</summary>
    private async Task<T> WithProgressAsync<T>(Func<ProgressLog, Task<T>> work)
    {
        await using ProgressLog progress = new(error, TimeProvider.System);
        return await work(progress);
    }

    private async Task<int> GuardAsync(Func<Task<int>> run)
    {
        try
        {
            return await run();
        }
        catch (Exception exception)
        {
            string cause = exception switch
            {
                BackupException => exception.Message,
                OperationCanceledException => "Interrupted.",
                _ => ServerFailure.Explain(exception),
            };
            await error.WriteLineAsync($"Error: {cause.Visible()}");
            return Failed;
        }
    }

    private async Task<int> BackUpAsync(ServerOptions options, ParseResult parsed, CancellationToken cancellationToken)
    {
        string file = parsed.GetRequiredValue(_file);
        (BackupManifest manifest, string? gap, bool isFaulty) = await WithProgressAsync(progress =>
        {
            Backup backup = new(options, TimeProvider.System, progress)
            {
                SkipsPackedFiles = parsed.GetValue(_withoutPacked),
                HoldTime = parsed.GetValue(_hold),
            };
            return backup.WriteAsync(file, cancellationToken);
        });
        Print(parsed, manifest,
        [
            ("backup", $"{file}, {new FileInfo(file).Length:N0} bytes"),
            ("keys", manifest.Keys == 0 ? "no files" : $"{manifest.Keys} files"),
            ("ledger", Describe(manifest.Ledger) ?? "none: another cluster orders it"),
            ("s3", manifest.Names is { } names ? $"{Describe(names)}, packed files: {names.PackedFiles:N0}" : "no names"),
            .. Describe(manifest.Names?.Hold),
        ]);

        if (parsed.GetValue(_hold) is not null)
            await error.WriteLineAsync(
                "This archive needs the nodes' disks: the contents of your files are there, not in it.", CancellationToken.None);
        await error.WriteLineAsync(
            "The archive holds secret keys. Only you can read it; keep it that way, on another machine.", CancellationToken.None);
        if (options.ClusterSecret is not null)
            await error.WriteLineAsync("It does not hold the cluster secret. Keep a copy of that too.", CancellationToken.None);
        if (gap is not null)
            await error.WriteLineAsync($"{(isFaulty ? "Error" : "Warning")}: {DescribeGap(manifest.Names!, gap)}", CancellationToken.None);
        return isFaulty ? Failed : Done;
    }

    /// <summary>Formats the server's options for a command that the operator can paste. Secrets are left out.</summary>
    private static string RepeatOptions(Dictionary<string, string> given) => string.Concat(
        from option in ServerOption.All
        where given.ContainsKey(option.Name) && !option.IsSecret && !ServePlan.ForOneStart.Contains(option.Name)
        select $" --{option.Name} {ServedServer.Quote(ServePlan.Anchor(option.Name, given[option.Name]))}");

    private async Task<int> RestoreAsync(
        ServerOptions options, IConfiguration configuration, ParseResult parsed, string repeated, CancellationToken cancellationToken)
    {
        BackupParts? only = parsed.GetValue(_only) is { } part ? Enum.Parse<BackupParts>(part, ignoreCase: true) : null;
        bool fromDisks = parsed.GetValue(_fromDisks), isDrill = false;
        string? grown = null;
        RestoreResult? result = await WithProgressAsync(async progress =>
        {
            using BackupArchive? archive = parsed.GetValue(_from) is null
                ? await OpenArchiveAsync(parsed.GetValue(_file), progress, cancellationToken)
                : await FetchArchiveAsync(options, configuration, parsed, progress, cancellationToken);
            options = await ServedBackups.ChooseTargetAsync(options, configuration, archive);
            if (fromDisks && configuration[OptionTable.Disks.Option.Key] is null)
                options = await ServedBackups.UseCurrentDisksAsync(options);
            RestoreRequest request = CreateRequest(options, parsed, repeated, progress, cancellationToken) with { Only = only };
            Restore restore = fromDisks
                ? await DiskRestore.PrepareAsync(request, archive, cancellationToken)
                : new ArchiveRestore(request, archive!);
            RestoreResult? restored = await RunForOwnerAsync(restore, options, cancellationToken);
            isDrill = restored is not null && !fromDisks && only is null && ServedBackups.IsDrill(options, archive!.ReadKeys());
            grown = restored?.Ledger is not null && archive is not null ? GrownSettings.Write(options, archive.ReadKeys()) : null;
            return restored;
        });
        if (result is null)
            return await ReportUnchangedAsync(parsed);

        await (fromDisks ? ReportRecoveryAsync(options, parsed, result) : ReportRestoreAsync(options, parsed, result, only));
        await ReportUndoAsync(result, repeated);
        if (grown is not null)
            await error.WriteLineAsync(grown, CancellationToken.None);
        if (isDrill)
        {
            await error.WriteLineAsync(
                "This folder is only a drill, because it has no disks. To bring back the real server, delete the folder, and restore "
                + "with --from-disks and --disks, or from this archive with --disks and --take-over.", CancellationToken.None);
        }

        return Done;
    }

    private RestoreRequest CreateRequest(
        ServerOptions options, ParseResult parsed, string repeated, ProgressLog progress, CancellationToken cancellationToken) =>
        new(options, TimeProvider.System, progress)
        {
            Replaces = parsed.GetValue(_replace),
            DiscardsNewer = parsed.GetValue(_discardNewer),
            SkipsPackedFiles = parsed.GetValue(_withoutPacked),
            AgreeAsync = plan => AgreeAsync(plan, parsed, repeated, progress, cancellationToken),
        };

    private async Task<int> ReportUnchangedAsync(ParseResult parsed)
    {
        await error.WriteLineAsync("Nothing was changed.");
        return parsed.GetValue(_dryRun) ? Done : Failed;
    }

    private async Task ReportUndoAsync(RestoreResult? result, string repeated)
    {
        if (result?.Replaced is not { } replaced)
            return;
        string scope = result.Ledger is null ? "--only names" : "--discard-newer";
        string command = $"walrus restore {ServedServer.Quote(replaced)} --replace {scope}{repeated}";
        string time = result.Ledger is null ? "24 hours" : "24 hours, or two epochs if that is less";
        await error.WriteLineAsync($"For {time}, this command undoes the restore: {command.Visible()}");
    }

    /// <summary>Prints the plan, and asks the operator if there is a terminal.</summary>
    private async Task<bool> AgreeAsync(
        RestorePlan plan, ParseResult parsed, string repeated, ProgressLog progress, CancellationToken cancellationToken)
    {
        progress.Pause();
        foreach (string line in plan.Describe($"walrus restore --from-disks --replace{repeated}"))
            progress.Tell(line.Visible());
        if (parsed.GetValue(_dryRun))
        {
            Print(parsed, plan, []);
            return false;
        }

        if (parsed.GetValue(_yes) || parsed.GetValue(_json) || plan.Replaces.Count == 0 || ReadAnswer is null)
            return true;
        await error.WriteAsync("Continue? [y/N] ", CancellationToken.None);
        string? answer = await Task.Run(ReadAnswer).WaitAsync(cancellationToken);
        return answer?.Trim().ToUpperInvariant() is "Y" or "YES";
    }

    private static async Task<BackupArchive?> OpenArchiveAsync(string? file, ProgressLog progress, CancellationToken cancellationToken)
    {
        if (file is null)
            return null;
        progress.Report($"Verifying the archive", cancellationToken);
        return await BackupArchive.OpenAsync(file, cancellationToken);
    }

    private async Task ReportRecoveryAsync(ServerOptions options, ParseResult parsed, RestoreResult result)
    {
        Print(parsed, result,
        [
            ("copy", $"of {result.Backup.Taken.ToString("u", CultureInfo.InvariantCulture)}"),
            .. DescribeKeysAndLedger(options, result),
            ("s3", result.Names is null ? "names unchanged" : $"the next start loads the names into {result.Names}"),
            .. result.SetAside.Select(static place => ("moved aside", place)),
        ]);
        await error.WriteLineAsync(options.IsCluster
            ? "Start this host, and start each other host once with --ledger-was-restored. Then run 'walrus s3 restore'."
            : ServedBackups.FindStartCommand(options) is { } command ? $"Start the server with `{command}`, or as a service."
            : "Start the server with this --data and these --disks, and its usual other options.");
    }

    private async Task ReportRestoreAsync(ServerOptions options, ParseResult parsed, RestoreResult result, BackupParts? only)
    {
        BackupManifest backup = result.Backup;
        Print(parsed, result,
        [
            ("backup", $"of {backup.Taken.ToString("u", CultureInfo.InvariantCulture)}"),
            .. DescribeKeysAndLedger(options, result),
            ("s3", result.Names is null ? "names unchanged" : $"{Describe(backup.Names!)}, in {result.Names}"),
            ("unpacked", $"{result.UnpackedFiles:N0} files, which the server will pack again unless their blobs still exist"),
            .. result.SetAside.Select(static place => ("moved aside", place)),
        ]);

        if (only != BackupParts.Keys && backup.Names is not null)
            await error.WriteLineAsync("Start the server. Then 'walrus s3 verify' lists the objects that did not survive.");
    }

    /// <summary>
    /// Runs the restore. When root runs it, the folder's owner is made the owner of the new files, even after a failure, so that the
    /// service can open them.
    /// </summary>
    private async Task<RestoreResult?> RunForOwnerAsync(Restore restore, ServerOptions options, CancellationToken cancellationToken)
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
            return await restore.RunAsync(cancellationToken);

        string?[] folders = [options.DataFolder, options.KeysFolder, options.LedgerFolder];
        FolderOwner? owner = FolderOwner.Find([.. folders.OfType<string>()], options.GenesisFile);
        try
        {
            RestoreResult? result = await restore.RunAsync(cancellationToken);
            if (owner is null && result is not null)
                await error.WriteLineAsync(
                    "The files belong to root. If the server runs as another user, fix the owner with chown -R.", CancellationToken.None);
            return result;
        }
        finally
        {
            owner?.TakeNewFiles();
        }
    }

    private static (string, string)[] DescribeKeysAndLedger(ServerOptions options, RestoreResult result) =>
    [
        ("keys", result.Keys == 0 ? "unchanged" : $"{result.Keys} files in {options.KeysFolder}"),
        ("ledger", result.Ledger is null ? "unchanged" : $"{Describe(result.Backup.Ledger)}, in {result.Ledger}"),
    ];

    private static string? Describe(SavedLedger? ledger) => ledger switch
    {
        null => null,
        { Beginning: { } first } => $"from the signed snapshot at block {first.Block} up to block {ledger.Block}, epoch {ledger.Epoch}",
        _ => $"up to block {ledger.Block}, epoch {ledger.Epoch}",
    };

    private static string Describe(SavedNames names) => $"buckets: {names.Buckets:N0}, objects: {names.Objects:N0}";

    private static (string, string)[] Describe(SavedHold? hold) =>
        hold is null ? [] : [("hold", $"{hold.Id}, until {hold.Ends:u}, held files: {hold.Files:N0}")];

    private static string DescribeGap(SavedNames names, string cause) =>
        $"The backup has all names, but lacks the bytes of {names.MissingFiles:N0} packed files. "
        + $"A restore cannot bring back those whose quilt has been compacted by then. Cause: {cause.Visible().TrimEnd('.')}.";

    private void Print<T>(ParseResult parsed, T result, (string Name, string Value)[] fields)
    {
        if (parsed.GetValue(_json))
            output.WriteLine(JsonSerializer.Serialize(result, BackupArchive.Json));
        else
            Array.ForEach(fields, field => output.WriteLine($"{field.Name,-12} {field.Value.Visible()}"));
    }
}
