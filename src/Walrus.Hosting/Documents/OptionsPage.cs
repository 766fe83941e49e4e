using System.CommandLine;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Documents;

/// <summary><c>options</c>: prints the manual's page of server options. A test compares it with the one in <c>docs/reference</c>.</summary>
internal static class OptionsPage
{
    public static string Text => $"""
        # Server options

        Every option is also a setting: `--gateway-port` is `Walrus:GatewayPort` in `appsettings.json` and `Walrus__GatewayPort` in the environment.
        `Walrus.Server options` prints this page.

        | option | default | meaning | values |
        |---|---|---|---|
        {string.Join('\n', ServerOption.All.Select(Row))}

        """;

    public static Command CreateCommand()
    {
        Command command = new("options", "Prints all options as a Markdown table, and starts nothing.");
        command.SetAction(static parsed => parsed.InvocationConfiguration.Output.Write(Text));
        return command;
    }

    private static string Row(ServerOption option) =>
        $"| `--{option.Name}` | {Escape(option.Default)} | {Escape(option.Meaning)} | {option.Values} |";

    private static string Escape(string text) => text.Replace("<", @"\<", StringComparison.Ordinal);
}
