using System.CommandLine;
using Microsoft.Extensions.Configuration;
using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.Hosting.Backups.Targets;
using Walrus.Hosting.Cloud;
using Walrus.Hosting.Options;
using Walrus.Hosting.Serving;

namespace Walrus.Hosting.Backups.Runs;

/// <summary>Implements <c>backup --to</c>, and <c>backup list</c>, <c>verify</c>, <c>prune</c> and <c>forget</c>.</summary>
internal sealed class TargetCommands(TextWriter output, TextWriter error, Func<IConfigurationBuilder> configure, TimeProvider time)
{
    private const int Done = 0, Failed = 1;
    private const string To = "--to";

    private readonly Option<string> _key = new(BackupKey.Option)
    {
        Description = "The key of the target. The first run creates it.",
        HelpName = "FILE",
        Required = true,
    };

    private readonly Option<TimeSpan?> _keep = new("--keep")
    {
        Description = "Remove the backups that are not needed to go back this far, such as 30d.",
        HelpName = "DURATION",
        CustomParser = static given => BackupCommands.ParseLifetime(given, "--keep"),
    };

    private readonly Option<string> _to = Place(To), _in = Place("--in");
    private readonly Option<bool> _init = new(TargetAccess.Init) { Description = "Begin a new target. You have saved its key elsewhere." };
    private readonly Option<bool> _json = new("--json") { Description = "Print the result as JSON." };
    private readonly Option<string> _user = new("--user") { Description = "The user of the unit; by default, walrus.", HelpName = "NAME" };
    private readonly Option<string> _via = new("--via") { Description = "A cluster's S3, if this host runs no server.", HelpName = "URL" };
    private readonly Option<string> _certificate = new("--via-certificate") { Description = "Its certificate, in PEM.", HelpName = "FILE" };

    private readonly Option<string> _printUnit = new Option<string>("--print-unit")
    {
        Description = "Print the systemd units that run this command every night, or one of them.",
        Arity = ArgumentArity.ZeroOrOne,
    }.AcceptOnlyFromAmong(BackupUnits.Service, BackupUnits.Timer);

    private ServerArguments _server = null!;

    public static bool IsAskedFor(string[] args) => args is ["backup", "list" or "verify" or "prune" or "forget", ..]
        || (args is ["backup", ..] && args.Any(static word => word.Split('=')[0] == To));

    /// <summary>Describes the command that the arguments name.</summary>
    /// <param name="guardAsync">Runs an action, and turns its failure into a message and an exit code.</param>
    public Command Create(string[] args, Func<Func<Task<int>>, Task<int>> guardAsync)
    {
        (Command Command, Func<ParseResult, CancellationToken, Task<int>> RunAsync) chosen = args[1] switch
        {
            "list" => (new("list", "Lists the backups in a target.") { _in, _key }, ListAsync),
            "verify" => (new("verify", "Reads all backups in a target, and names what is damaged.") { _in, _key }, VerifyAsync),
            "prune" => (new("prune", "Removes old backups without making a new one.") { _in, _key, _keep, _via, _certificate }, PruneAsync),
            "forget" => (new("forget", "Makes the server stop expecting backups.") { _via, _certificate }, ForgetAsync),
            _ => (new("backup", "Copies the whole server to a target.") { _to, _key, _keep, _init, _printUnit, _user, _via, _certificate },
                BackUpAsync),
        };
        _keep.Required = args[1] == "prune";
        chosen.Command.Options.Add(_json);
        _server = new ServerArguments(chosen.Command, option => option.Name is "data" or "keys" && args[1] is not ("list" or "verify"));
        chosen.Command.SetAction((parsed, cancellationToken) => guardAsync(() => chosen.RunAsync(parsed, cancellationToken)));
        return chosen.Command.Name == "backup" ? chosen.Command : new Command("backup") { chosen.Command };
    }

    private static Option<string> Place(string name) =>
        new(name) { Description = "A folder, or s3://BUCKET/PREFIX with AWS's variables.", HelpName = "TARGET", Required = true };

    private IConfiguration Configure(ParseResult parsed) => configure().AddInMemoryCollection(_server.Given(parsed)).Build();

    private TargetAccess Locate(ParseResult parsed, Option<string> place) =>
        new(parsed.GetRequiredValue(place), parsed.GetRequiredValue(_key), Configure(parsed), time);

    private TargetReports Report(ParseResult parsed) => new(output, error, parsed.GetValue(_json));

    private async Task<int> BackUpAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (parsed.GetResult(_printUnit) is not null)
            return PrintUnits(parsed);

        ServerOptions options = await ReadOptionsAsync(parsed, cancellationToken);
        using TargetAccess access = Locate(parsed, _to);
        await access.RequireUsableAsync(options, parsed.GetValue(_init), cancellationToken);
        await using TargetSession session = await BeginAsync(parsed, options, access, isBackup: true, cancellationToken);
        RunResult run = await session.BackUpAsync(Configure(parsed)[OptionTable.ClusterSecret.Option.Key]?.Trim(), cancellationToken);
        Report(parsed).Print(run, access.Place);
        if (!run.Backup.IsComplete)
            return Failed;
        if (parsed.GetValue(_keep) is { } keep && await session.PruneAsync(keep, cancellationToken) is { } pruned)
            Report(parsed).Print(pruned, isAlone: false);
        return Done;
    }

    private async Task<int> PruneAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        ServerOptions options = await ReadOptionsAsync(parsed, cancellationToken);
        using TargetAccess access = Locate(parsed, _in);
        await using TargetSession session = await BeginAsync(parsed, options, access, isBackup: false, cancellationToken);
        if (await session.PruneAsync(parsed.GetValue(_keep)!.Value, cancellationToken) is not { } pruned)
            return Failed;
        Report(parsed).Print(pruned, isAlone: true);
        return Done;
    }

    private async Task<int> ForgetAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        using RunningS3 server = await ConnectAsync(parsed, await ReadOptionsAsync(parsed, cancellationToken), cancellationToken);
        try
        {
            await server.Client.ForgetBackupsAsync(cancellationToken);
        }
        catch (S3ClientException exception)
        {
            throw new BackupException(exception.Message, exception);
        }

        await error.WriteLineAsync("The server has forgotten the dates of its backups. No target was changed.", cancellationToken);
        return Done;
    }

    private async Task<int> ListAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        using TargetAccess access = Locate(parsed, _in);
        BackupTarget target = await access.OpenAsync(cancellationToken);
        List<StoredBackup> backups = [];
        int code = Done;
        foreach (long number in await target.ListBackupsAsync(cancellationToken))
        {
            try
            {
                backups.Add(await target.ReadBackupAsync(number, cancellationToken));
            }
            catch (DamagedFileException exception)
            {
                await error.WriteLineAsync($"Error: {exception.Message.Visible()}", cancellationToken);
                code = Failed;
            }
        }

        Report(parsed).Print(backups);
        return code;
    }

    private async Task<int> VerifyAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        using TargetAccess access = Locate(parsed, _in);
        CheckResult result;
        await using (ProgressLog progress = new(error, time))
            result = await new TargetCheck(await access.OpenAsync(cancellationToken), progress).RunAsync(cancellationToken);
        Report(parsed).Print(result);
        return result is { Damaged: 0, Backups: > 0 } ? Done : Failed;
    }

    private async Task<ServerOptions> ReadOptionsAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        ServerOptions options = ServedBackups.ReadOptions(Configure(parsed));
        if (options.Ledger is not null)
            throw new BackupException("This process follows another operator's ledger. Use `walrus backup FILE`.");
        await EntraSignIn.ApplyAsync(options.AzureSettings, cancellationToken);
        return options;
    }

    private async Task<RunningS3> ConnectAsync(ParseResult parsed, ServerOptions options, CancellationToken cancellationToken) =>
        parsed.GetValue(_via) is { } url
            ? await RunningS3.ConnectAsync(url, parsed.GetValue(_certificate), options, time, cancellationToken)
            : RunningS3.Find(options, time) ?? throw new BackupException(
                "This needs the data folder of a running server with the role s3, but finds no s3.env. Name that folder with --data.");

    private async Task<TargetSession> BeginAsync(
        ParseResult parsed, ServerOptions options, TargetAccess access, bool isBackup, CancellationToken cancellationToken)
    {
        TargetSession session = new(options, await ConnectAsync(parsed, options, cancellationToken), time, new ProgressLog(error, time));
        try
        {
            await session.BeginAsync(access, takesOver: isBackup, mayCreate: isBackup && parsed.GetValue(_init), cancellationToken);
            return session;
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    private int PrintUnits(ParseResult parsed)
    {
        string place = parsed.GetRequiredValue(_to), user = parsed.GetValue(_user) ?? ServiceUnit.DefaultUser;
        string? folder = place.StartsWith(BucketStore.Scheme, StringComparison.Ordinal) ? null : Path.GetFullPath(place);
        List<string> words = [.. ServiceUnit.FindProgram(), "backup", To, folder ?? place];
        words.AddRange(_key.Name, Path.GetFullPath(parsed.GetRequiredValue(_key)));
        foreach (Option option in new Option[] { _keep, _via })
            words.AddRange(parsed.GetResult(option) is { Tokens: [var value] } ? [option.Name, value.Value] : []);
        if (parsed.GetValue(_certificate) is { } certificate)
            words.AddRange(_certificate.Name, Path.GetFullPath(certificate));
        words.AddRange(ListServerOptions(parsed));

        output.WriteLine(new BackupUnits([.. words], folder, user).Format(parsed.GetValue(_printUnit)));
        error.WriteLine($"The user {user} must be able to read the key{(folder is null ? "" : $", and must own {folder.Visible()}")}.");
        if (folder is null)
            error.WriteLine($"Put AWS_ENDPOINT_URL, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY into {BackupUnits.BucketVariables}.");
        error.WriteLine($"Make the first backup with {TargetAccess.Init}. Then run `systemctl enable --now walrus-backup.timer`.");
        return Done;
    }

    /// <summary>Lists the options that let the unit find this server, whichever user it runs as.</summary>
    private IEnumerable<string> ListServerOptions(ParseResult parsed)
    {
        Dictionary<string, string> given = _server.GivenByName(parsed);
        if (ServedBackups.ReadOptions(Configure(parsed)).DataFolder is { } data)
            given[OptionTable.Data.Option.Name] = data;
        foreach (ServerOption option in ServerOption.All.Where(option => given.ContainsKey(option.Name)))
        {
            if (option.IsSecret)
                throw new BackupException($"--{option.Name}: anyone can read a unit. Set it in {ServiceUnit.EnvironmentFile}.");
            if (ServePlan.ForOneStart.Contains(option.Name))
                throw new BackupException($"--{option.Name}: a unit would repeat it. Run the command with it once, yourself.");
            yield return $"--{option.Name}";
            yield return ServePlan.Anchor(option.Name, given[option.Name]);
        }
    }
}
