using System.CommandLine;
using Walrus.Cli.Blobs;
using Walrus.Cli.Development;
using Walrus.Cli.Output;

namespace Walrus.Cli.Backups;

/// <summary>Declares the options and subcommands of <c>walrus backup</c> for complete backups. The server executable runs them.</summary>
internal static class TargetCommands
{
    public const string To = "--to";

    private const string Parent = "backup", In = "--in";

    public static Command CreateParent(CommandConsole console) =>
        new(Parent, "Copies a running server to a folder or a bucket. FILE instead gets only its keys, ledger and names.")
        {
            Forward(console, new("list", "Lists the backups in a target."), Place(In), Key()),
            Forward(console, new("verify", "Reads all backups in a target, and names what is damaged."), Place(In), Key()),
            Forward(console, new("prune", "Removes old backups without making a new one."), [Place(In), Key(), Keep(), .. Via()]),
            Forward(console, new("forget", "Makes the server stop expecting backups."), Via()),
        };

    public static Option<string>[] CreateOptions() =>
    [
        Place(To), Key(), Keep(),
        CreateFlag("--init", "Begin a new target. You have saved its key elsewhere."),
        new("--print-unit")
        {
            Description = "Print the systemd units that run this command every night, or one of them.",
            HelpName = "service|timer",
            Arity = ArgumentArity.ZeroOrOne,
        },
        new("--user") { Description = "The user of the unit; by default, walrus.", HelpName = "NAME" },
        .. Via(),
    ];

    /// <summary>Creates a flag that the subcommands do not inherit.</summary>
    public static Option<string> CreateFlag(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.Zero };

    public static void RequireEither(Command command, Argument<string> file, Option<string> target)
    {
        file.Arity = ArgumentArity.ZeroOrOne;
        command.Validators.Add(result =>
        {
            if (result.GetResult(file) is not { Tokens.Count: > 0 } && result.GetResult(target) is not { Implicit: false })
                result.AddError($"Name a target with {To}, or an archive as FILE.");
        });
    }

    private static Option<string> Place(string name) =>
        new(name) { Description = "A folder, or s3://BUCKET/PREFIX with AWS's variables.", HelpName = "TARGET" };

    private static Option<string> Key() =>
        new(EncryptionOption.Name) { Description = "The key of the target. The first run creates it.", HelpName = "FILE" };

    private static Option<string> Keep() =>
        new("--keep") { Description = "Remove the backups that are not needed to go back this far, such as 30d.", HelpName = "DURATION" };

    private static Option<string>[] Via() =>
    [
        new("--via") { Description = "A cluster's S3, if this host runs no server.", HelpName = "URL" },
        new("--via-certificate") { Description = "Its certificate, in PEM.", HelpName = "FILE" },
    ];

    private static Command Forward(CommandConsole console, Command command, params Option<string>[] options)
    {
        Argument<string[]> serverOptions = new("SERVER_OPTIONS")
        {
            Description = "The server's own options, such as --data DIR. Its environment variables apply too.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        command.Arguments.Add(serverOptions);
        ForwardedCommand forwarded = new(console, command, parsed => parsed.GetValue(serverOptions) ?? [])
        {
            Parents = [Parent],
            SharesTerminal = true,
        };
        return forwarded.With(options);
    }
}
