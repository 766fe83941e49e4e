using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Output;

namespace Walrus.Cli.Scripting;

/// <summary><c>walrus json</c>: runs a command that is written as JSON, so that calling programs do not have to quote arguments.</summary>
internal static class JsonCommand
{
    private const string Example = """walrus json '{"command":{"store":{"files":["a.txt"],"epochs":5}}}'""";

    public static Command Create(CommandConsole console)
    {
        Argument<string> text =
            new("TEXT") { Description = "The command; read from standard input if not given.", Arity = ArgumentArity.ZeroOrOne };
        Command command = new("json", "Runs a command that is written as JSON, and prints its result as JSON.") { text };
        command.SetAction(parsed =>
        {
            IReadOnlyList<string> arguments = Translate(parsed.GetValue(text) ?? ReadInput(console), parsed.RootCommandResult.Command);
            return CommandLine.Run(arguments, console);
        });
        return command;
    }

    private static string ReadInput(CommandConsole console)
    {
        using StreamReader input = new(console.OpenInput());
        return input.ReadToEnd();
    }

    private static IReadOnlyList<string> Translate(string text, Command root)
    {
        try
        {
            using JsonDocument json = JsonDocument.Parse(text);
            return JsonArguments.Read(json.RootElement, root);
        }
        catch (Exception ex) when (ex is JsonException or FormatException or InvalidOperationException)
        {
            throw new CommandFailedException($"This is not a command in JSON: {ex.Message}", $"For example: {Example}");
        }
    }
}
