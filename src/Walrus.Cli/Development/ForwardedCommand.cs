using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Core.Platforms;

namespace Walrus.Cli.Development;

/// <summary>A command that is forwarded to the server executable, which has a command of the same name.</summary>
/// <param name="readArguments">Returns the arguments to pass to the server ahead of the options.</param>
internal sealed class ForwardedCommand(CommandConsole console, Command command, Func<ParseResult, string[]> readArguments)
{
    /// <summary>Whether the server reads from this command's terminal, if there is one, so that it can ask a question.</summary>
    public bool SharesTerminal { get; init; }

    /// <summary>The names of the commands that contain this one.</summary>
    public string[] Parents { get; init; } = [];

    /// <summary>Adds options that are forwarded unchanged to the server, and sets the command's action.</summary>
    public Command With(params Option<string>[] options)
    {
        Option<string> server =
            new("--server") { Description = "Server executable; by default, the one beside walrus.", HelpName = "FILE" };
        foreach (Option option in options.Append(server))
            command.Options.Add(option);

        command.SetAction(parsed =>
        {
            Option<string> json = parsed.GlobalOption(SharedOptions.JsonName);
            IEnumerable<string> own = options.Append(json).SelectMany(option => Repeat(parsed, option));
            string[] arguments = [.. Parents, command.Name, .. readArguments(parsed), .. own];
            return Run(parsed.GetValue(server) ?? DevelopmentServer.Find(AppContext.BaseDirectory), arguments);
        });
        return command;
    }

    private static string[] Repeat(ParseResult parsed, Option<string> option) =>
        option.Arity.MaximumNumberOfValues > 0 && parsed.GetValue(option) is { } value ? [option.Name, value]
        : parsed.Has(option) ? [option.Name]
        : [];

    private int Run(string server, string[] arguments)
    {
        if (!File.Exists(server))
            throw new CommandFailedException($"There is no file '{server}'.", "Correct --server.");

        using Interruption interruption = new();
        using IDisposable? hangUp = SharesTerminal ? null : HangUp.KeepServiceRunning();
        using ServerRun run = new(server, arguments, stopsIfOrphaned: !SharesTerminal || console.ReadAnswer is null);
        using CancellationTokenRegistration stop = interruption.Token.Register(run.Stop);
        foreach (string line in run.Lines())
        {
            console.Out.WriteLine(line);
            console.Out.Flush();
        }

        int code = run.Wait();
        return code is ExitCodes.Done or ExitCodes.WrongUsage ? code : ExitCodes.Failed;
    }
}
