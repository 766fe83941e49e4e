using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Walrus.Cli;

/// <summary>A group of related commands that the help lists under one title.</summary>
internal sealed record CommandGroup(string Title, params Command[] Commands);

/// <summary>Prints the top-level help with the commands in groups. Individual commands use the default help.</summary>
internal sealed class GroupedHelp(RootCommand root, IReadOnlyList<CommandGroup> groups, CommandLineAction usual)
    : SynchronousCommandLineAction
{
    /// <summary>Configures <c>--help</c> to show the groups.</summary>
    public static void ShowIn(RootCommand root, IReadOnlyList<CommandGroup> groups)
    {
        HelpOption help = root.Options.OfType<HelpOption>().Single();
        help.Action = new GroupedHelp(root, groups, help.Action!);
    }

    /// <inheritdoc/>
    public override bool ClearsParseErrors => true;

    /// <inheritdoc/>
    public override int Invoke(ParseResult parseResult)
    {
        if (parseResult.CommandResult.Command != root)
            return ((SynchronousCommandLineAction)usual).Invoke(parseResult);
        TextWriter output = parseResult.InvocationConfiguration.Output;
        output.WriteLine(root.Description);
        output.WriteLine();
        output.WriteLine("Usage: walrus COMMAND [options]. 'walrus COMMAND --help' shows the options of a command.");
        foreach (CommandGroup group in groups)
            Write(output, group.Title, group.Commands.Select(static command => (command.Name, command.Description)));
        Write(
            output, "Options",
            root.Options.Where(static option => !option.Hidden).Select(static option => (LabelOf(option), option.Description)));
        return ExitCodes.Done;
    }

    private static string LabelOf(Option option)
    {
        string names = string.Join(", ", [option.Name, .. option.Aliases.Where(static alias => alias.StartsWith('-'))]);
        return option.HelpName is { } value ? $"{names} <{value}>" : names;
    }

    private void Write(TextWriter output, string title, IEnumerable<(string Label, string? Description)> rows)
    {
        int width = groups.SelectMany(static group => group.Commands).Max(static command => command.Name.Length);
        output.WriteLine();
        output.WriteLine($"{title}:");
        foreach ((string label, string? description) in rows)
            output.WriteLine($"  {label.PadRight(width)}  {description}");
    }
}
