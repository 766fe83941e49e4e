using System.CommandLine;
using Walrus.Cli.Development;
using Walrus.Cli.Options;
using Walrus.Cli.Output;

namespace Walrus.Cli.Backups;

/// <summary>
/// Implements <c>walrus backup</c> and <c>walrus restore</c> by running the server executable, which contains the storage providers.
/// </summary>
internal static class BackupCommands
{
    private const string FromDisks = "--from-disks", From = "--from";

    public static Command CreateBackup(CommandConsole console) => Forward(
        console,
        TargetCommands.CreateParent(console),
        [
            .. TargetCommands.CreateOptions(),
            new Option<string>("--hold")
            {
                Description = "With FILE: leave encrypted S3 files out, and have the server keep their quilts this long, such as 30d.",
                HelpName = "DURATION",
            },
            TargetCommands.CreateFlag("--without-packed", "With FILE: leave out the bytes of S3 files that are packed in quilts."),
        ]);

    public static Command CreateRestore(CommandConsole console) => Forward(
        console,
        new Command("restore", "Restores a backup, or the recovery copies on the disks. The server must be stopped."),
        new Option<string>(From)
        {
            Description = "Restore everything from this folder or s3://BUCKET/PREFIX, and run the server until its blobs are back.",
            HelpName = "TARGET",
        },
        new Option<string>("--encryption-key-file") { Description = $"The key of {From}.", HelpName = "FILE" },
        new Option<string>("--backup") { Description = $"The backup in {From}; by default, the newest.", HelpName = "NUMBER" },
        Flag.Create(FromDisks, $"Rebuild the data folder from the server's --disks. FILE or {From} then gives only the keys."),
        Flag.Create("--discard-newer", "Go back although the disks or the data folder have a newer ledger."),
        new Option<string>("--only") { Description = "Restore one part.", HelpName = "keys|ledger|names" }
            .Accept(static text => text is "keys" or "ledger" or "names", "keys, ledger or names"),
        Flag.Create("--replace", "Move an existing ledger, existing names and different keys aside."),
        Flag.Create("--dry-run", "Print what the restore would do, and change nothing."),
        Flag.Create("--yes", "Do not ask before the restore."),
        Flag.Create("--take-over", "Let a new data folder use the slivers and names of a server that is gone for good."),
        Flag.Create("--without-packed", "Leave S3 files in their quilts; safe if no object was deleted or overwritten since the backup."));

    private static Command Forward(CommandConsole console, Command command, params Option<string>[] options)
    {
        Argument<string> file = new("FILE") { Description = "The archive. It holds secret keys." };
        Argument<string[]> serverOptions = new("SERVER_OPTIONS")
        {
            Description = "The server's own options, such as --data DIR or --journal postgres. Its environment variables apply too.",
            Arity = ArgumentArity.ZeroOrMore,
        };
        if (Array.FindAll(options, static option => option.Name is FromDisks or From) is [_, ..] sources)
            RequireEither(command, file, sources);
        if (Array.Find(options, static option => option.Name == TargetCommands.To) is { } target)
            TargetCommands.RequireEither(command, file, target);
        command.Arguments.Add(file);
        command.Arguments.Add(serverOptions);
        return new ForwardedCommand(console, command, ReadArguments) { SharesTerminal = true }.With(options);

        // If the user omits FILE, the parser mistakes the first server option for it: in "--data DIR", FILE is "--data". Forwarding FILE
        // first keeps the arguments in the order in which they were typed.
        string[] ReadArguments(ParseResult parsed) =>
            parsed.GetValue(file) is { } first ? [first, .. parsed.GetValue(serverOptions) ?? []] : parsed.GetValue(serverOptions) ?? [];
    }

    private static void RequireEither(Command command, Argument<string> file, Option<string>[] sources)
    {
        file.Arity = ArgumentArity.ZeroOrOne;
        command.Validators.Add(result =>
        {
            bool hasOtherSource = sources.Any(source => result.GetResult(source) is { Implicit: false });
            if (result.GetResult(file) is not { Tokens.Count: > 0 } && !hasOtherSource)
                result.AddError($"Name the archive as FILE, or use {FromDisks} or {From}.");
        });
    }
}
