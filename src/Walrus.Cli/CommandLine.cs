using System.CommandLine;
using System.CommandLine.Parsing;
using Walrus.Cli.Accounts;
using Walrus.Cli.Backups;
using Walrus.Cli.Benchmarks;
using Walrus.Cli.Blobs;
using Walrus.Cli.Configuration;
using Walrus.Cli.Development;
using Walrus.Cli.Evm;
using Walrus.Cli.Founding;
using Walrus.Cli.Information;
using Walrus.Cli.Network;
using Walrus.Cli.Nodes;
using Walrus.Cli.Objects;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Publishing;
using Walrus.Cli.Quilts;
using Walrus.Cli.S3;
using Walrus.Cli.Scripting;
using Walrus.Cli.Serving;
using Walrus.Cli.Slivers;
using Walrus.Cli.Staking;
using Walrus.Cli.Storing;
using Walrus.Cli.Tokens;
using Walrus.Cli.Verification;
using Walrus.Client.Text;

namespace Walrus.Cli;

/// <summary>The <c>walrus</c> command with all its subcommands.</summary>
internal static class CommandLine
{
    // Disable response files, because a file name may begin with @, and option bundling, because a blob id may begin with -h.
    private static readonly ParserConfiguration Parsing = new() { ResponseFileTokenReplacer = null, EnablePosixBundling = false };

    /// <summary>Runs a command line and returns its exit code.</summary>
    public static int Run(IReadOnlyList<string> arguments, CommandConsole console)
    {
        ParseResult parsed = CreateRoot(console).Parse(LeadingOptions.MoveBehindCommand(arguments), Parsing);
        if (parsed.Errors.Count > 0)
            return RefuseUsage(parsed, console);
        InvocationConfiguration invocation = new() { Output = console.Out, Error = console.Error, EnableDefaultExceptionHandler = false };
        try
        {
            using RequestTrace? trace = parsed.StartTrace();
            return parsed.Invoke(invocation);
        }
        catch (Exception exception) when (Failure.Explain(exception) is { } failure)
        {
            console.Error.WriteLine($"Error: {failure.Message.WithoutPassword().Visible()}");
            console.Error.WriteLine(failure.Next);
            return ExitCodes.Failed;
        }
    }

    private static RootCommand CreateRoot(CommandConsole console)
    {
        RootCommand root = new("Works with Walrus blobs, networks and ledgers.");
        CommandGroup[] groups = [.. CreateBlobGroups(console), .. CreateOtherGroups(console)];
        foreach (Command command in groups.SelectMany(static group => group.Commands))
            root.Subcommands.Add(command);
        root.Options.Add(SharedOptions.Json());
        foreach (Option option in ConfigurationOptions.CreateAll())
            root.Options.Add(option);
        GroupedHelp.ShowIn(root, groups);
        return root;
    }

    private static CommandGroup[] CreateBlobGroups(CommandConsole console) =>
    [
        new("Every day",
            UpCommand.Create(console),
            ServeCommand.Create(console),
            StoreCommand.Create(console),
            ReadCommand.Create(console),
            ListBlobsCommand.Create(console),
            BlobStatusCommand.Create(console),
            ExtendCommand.Create(console),
            DeleteCommand.Create(console),
            S3Command.Create(console)),
        new("Folders and sites",
            new PublishCommand(console).Create(),
            new DownloadCommand(console).Create(),
            KeepCommand.Create(console),
            CollectionCommand.Create(console),
            SiteCommand.Create(console)),
        new("Smart contracts", EvmCommand.Create(console)),
        new("Many files in one blob",
            StoreQuiltCommand.Create(console),
            ReadQuiltCommand.Create(console),
            ListPatchesCommand.Create(console)),
        new("More about blobs",
            BlobIdCommand.Create(console),
            ShareCommand.CreateShare(console),
            ShareCommand.CreateFund(console),
            BurnCommand.Create(console),
            AttributeCommands.CreateGet(console),
            AttributeCommands.CreateSet(console),
            AttributeCommands.CreateRemoveFields(console),
            AttributeCommands.CreateRemove(console)),
    ];

    private static CommandGroup[] CreateOtherGroups(CommandConsole console) =>
    [
        new("The account",
            GenerateWalletCommand.Create(console),
            BalanceCommand.Create(console),
            GetWalCommand.Create(console),
            SendWalCommand.Create(console),
            ReadBalanceCommand.Create(console)),
        new("Staking and voting",
            ListNodesCommand.Create(console),
            StakeCommands.CreateStake(console),
            new ListStakesCommand(console).Create(),
            StakeCommands.CreateRequest(console),
            StakeCommands.CreateWithdraw(console),
            VoteCommand.Create(console),
            FundSubsidyCommand.Create(console)),
        new("The network",
            StatusCommand.Create(console),
            HistoryCommand.Create(console),
            InfoCommand.Create(console),
            HealthCommand.Create(console),
            VerifyCommand.Create(console)),
        new("For operators",
            ClusterCommand.Create(console),
            GenesisCommand.Create(console),
            OperatorCommand.Create(console),
            NodeCommand.Create(console),
            NodeAdminCommand.Create(console),
            BackupCommands.CreateBackup(console),
            BackupCommands.CreateRestore(console),
            NotifyTestCommand.Create(console),
            TokenCommand.Create(console)),
        new("For developers",
            JsonCommand.Create(console),
            CompletionCommand.Create(console),
            RegisterCommand.Create(console),
            EncodeCommand.Create(console),
            DecodeCommand.Create(console),
            ConvertBlobIdCommand.Create(console),
            BenchCommand.Create(console),
            BenchTableCommand.Create(console)),
    ];

    /// <summary>Returns a command's full name as the user types it, including its parent commands.</summary>
    private static string NameOf(CommandResult command) =>
        command.Parent is CommandResult parent ? $"{NameOf(parent)} {command.Command.Name}" : "walrus";

    private static int RefuseUsage(ParseResult parsed, CommandConsole console)
    {
        if (parsed.CommandResult.Command is RootCommand && parsed.UnmatchedTokens.Count == 0)
        {
            CreateRoot(console).Parse(["--help"]).Invoke(new InvocationConfiguration { Output = console.Error });
            return ExitCodes.WrongUsage;
        }

        foreach (string message in UsageErrors.Describe(parsed))
            console.Error.WriteLine($"Error: {message.WithoutPassword().Visible()}");
        console.Error.WriteLine($"'{NameOf(parsed.CommandResult)} --help' shows how to use it.");
        return ExitCodes.WrongUsage;
    }
}
