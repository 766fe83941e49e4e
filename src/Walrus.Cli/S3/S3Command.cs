using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Files;
using Walrus.Client.Http;
using Walrus.Client.S3;
using Walrus.Client.Text;

namespace Walrus.Cli.S3;

/// <summary>
/// Implements <c>walrus s3</c>, which prints the settings for S3 tools and performs tasks that those tools do not support.
/// </summary>
internal static class S3Command
{
    public static Command Create(CommandConsole console) => new("s3", "Sets up S3 tools, and manages keys, buckets and snapshots.")
    {
        Env(console),
        KeyCommand.Create(console),
        new Command("bucket", "Creates, changes and lists buckets.") { CreateBucket(console), SetBucket(console), ListBuckets(console) },
        new RewindCommand(console).Create(),
        DeleteVersionCommand.Create(console),
        new Command("status", "Shows what is stored, how much more fits, conversions, costs, the last snapshot and holds.")
            .Calls(console, static async (s3, _, stop) => StatusReports.Summarize(await s3.GetStatusAsync(stop))),
        new Command("snapshot", "Saves all names and keys on the network now.")
            .Calls(console, static async (s3, _, cancellationToken) => Describe(await s3.TakeSnapshotAsync(cancellationToken))),
        new Command("hold", "Manages the holds of `walrus backup --hold`. Needs the root key.") { ReleaseHold(console) },
        AcceptClock(console),
        WebhookCommand.Create(console),
        new RestoreCommand(console).Create(),
        ReceiptCommand.Create(console),
        VerifyKeysCommand.Create(console),
    };

    private static Command Env(CommandConsole console)
    {
        Option<string> shell = new Option<string>("--shell")
        {
            Description = "Syntax of the output; sh if not given, which bash and zsh read too.",
            HelpName = "sh|powershell",
        }.Accept(static text => text is "sh" or "powershell", "sh or powershell");
        return new Command("env", "Prints the variables for SDKs, aws, s5cmd, mc and rclone: eval \"$(walrus s3 env)\".") { shell }
            .Locates(console, (server, _, parsed, _) =>
            {
                foreach (string note in ImageContainer.IsRunning ? server.ListNotesForHost() : [])
                    console.Error.WriteLine(note);
                return Task.FromResult(server.Export(forPowerShell: parsed.GetValue(shell) == "powershell"));
            });
    }

    private static Command CreateBucket(CommandConsole console)
    {
        Argument<string> name = new("NAME") { Description = "3 to 63 lower-case letters, digits, dots and hyphens." };
        Option<string> isPublic = Flag.Create("--public", "Anyone may list and read it, and it is not encrypted.");
        Option<string> encoding = BucketSetOptions.CreateEncodingOption(
            "Balanced and compact take less space, and survive fewer lost nodes; the server's --s3-encoding if not given.");
        Option<string> undo = BucketSetOptions.CreateUndoOption(
            "Keep deleted and overwritten objects this long for `walrus s3 rewind`; the server's --s3-undo if not given.");
        return new Command("create", "Creates a bucket, unless you have it already.") { name, isPublic, encoding, undo }
            .Calls(console, async (s3, parsed, cancellationToken) =>
            {
                string bucket = parsed.GetRequiredValue(name);
                TimeSpan? period = UndoPeriod.TryParse(parsed.GetValue(undo));
                await s3.CreateBucketAsync(bucket, parsed.Has(isPublic), cancellationToken, parsed.GetValue(encoding), period);
                return new FieldReport().Add("name", bucket).Add("access", parsed.Has(isPublic) ? "public" : "private")
                    .Add("undo", parsed.GetValue(undo));
            });
    }

    private static Command SetBucket(CommandConsole console)
    {
        BucketSetOptions options = new(console);
        return options.Command.Calls(console, options.ApplyAsync);
    }

    private static Command ListBuckets(CommandConsole console) =>
        new Command("list", "Lists the buckets that the key can access, with their size and cost.")
            .Calls(console, static async (s3, _, stop) => StatusReports.ListBuckets((await s3.GetStatusAsync(stop)).Buckets));

    private static Command ReleaseHold(CommandConsole console)
    {
        Argument<string> id = new("ID") { Description = "The hold, as `walrus s3 status` shows it: a number, or replaced." };
        return new Command("release", "Ends a hold now. Its archive then loses the files whose quilts are compacted.") { id }
            .Calls(console, async (s3, parsed, cancellationToken) =>
            {
                if (parsed.GetValue(id) == S3HoldBody.Replaced)
                {
                    await s3.ReleaseReplacedAsync(cancellationToken);
                    return new FieldReport().Add("released", S3HoldBody.Replaced);
                }

                if (!long.TryParse(parsed.GetValue(id), NumberStyles.None, CultureInfo.InvariantCulture, out long number))
                    throw new S3ClientException("NoSuchHold", "The id of a hold is a number, or replaced.");
                await s3.ReleaseHoldAsync(number, cancellationToken);
                return new FieldReport().Add("released", number);
            });
    }

    private static Command AcceptClock(CommandConsole console) =>
        new Command("accept-clock", "Trusts the server's clock although it is behind a time that S3 has trusted. Needs the root key.")
            .Calls(console, static async (s3, _, cancellationToken) =>
            {
                await s3.AcceptClockAsync(cancellationToken);
                return new FieldReport().Add("clock", "accepted");
            });

    public static Report Describe(S3SnapshotBody snapshot) => new(
        new FieldReport().Add("snapshot of", HumanText.Time(snapshot.Taken))
            .Add("buckets", snapshot.Buckets).Add("objects", snapshot.Objects).WriteText,
        json => JsonSerializer.Serialize(json, snapshot, S3Json.Default.S3SnapshotBody));

    public static Command Calls(
        this Command command, CommandConsole console, Func<S3Client, ParseResult, CancellationToken, Task<IReport>> work) =>
        command.Locates(console, async (server, network, parsed, cancellationToken) =>
        {
            try
            {
                return await work(server.Connect(network, console.Clock), parsed, cancellationToken);
            }
            catch (S3ClientException exception)
            {
                throw new CommandFailedException(exception.Message, ConnectionFailure.AdviseOnTls(exception) ?? NextAfter(exception.Code));
            }
        });

    private static Command Locates(
        this Command command, CommandConsole console,
        Func<S3Environment, HttpMessageHandler, ParseResult, CancellationToken, Task<IReport>> work)
    {
        S3Locator locator = new(command);
        command.SetAction(parsed => Gateway.Run(async cancellationToken =>
        {
            using HttpMessageHandler? sockets = console.Network is null ? locator.CreateHandler(parsed) : null;
            HttpMessageHandler network = console.Network ?? sockets!;
            S3Environment server = await locator.FindAsync(parsed, console, network, cancellationToken);
            console.Write(await work(server, network, parsed, cancellationToken), parsed.WantsJson());
        }));
        return command;
    }

    private static string NextAfter(string? code) => code switch
    {
        null => $"Is the server running? {S3Locator.Choices}",
        "InvalidAccessKeyId" or "SignatureDoesNotMatch" or "AccessDenied" =>
            "The root key is in the server's data folder: name it with --data.",
        "SnapshotIsNewer" => "Run `walrus s3 restore` first. If the snapshot is useless or may be forged, add --discard-snapshot.",
        "SnapshotIsUsable" => "Run `walrus s3 restore` without --discard-snapshot.",
        "NoSuchLockRecord" => "Name the buckets.key that locked the versions with --old-key.",
        "ClockIsAhead" => "If the clock is right, wait. Otherwise, correct it.",
        "MalformedPolicy" => "Correct the policy, and run the command again.",
        "NoSuchHold" => "`walrus s3 status` shows the holds.",
        "RewindRefused" => "`walrus s3 status` shows how far back each bucket with undo reaches.",
        "NoSuchVersion" => "`mc ls --versions` and `aws s3api list-object-versions` show the ids.",
        "NoSuchWebhook" => "`walrus s3 status` shows the webhooks.",
        "NoSuchEntity" or "EntityAlreadyExists" => "`walrus s3 key list` shows the keys.",
        "DatabaseIsCurrent" or "NoSuchSnapshot" or "QuotaExceeded" => "`walrus s3 status` shows the account and the last snapshot.",
        "SlowDown" or "ServiceUnavailable" or "InternalError" or "RequestTimeTooSkewed" => "Run the command again once that is resolved.",
        _ => "Check the arguments of the command.",
    };
}
