using System.CommandLine;
using System.CommandLine.Parsing;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Cli;

/// <summary>Describes the errors in a command line.</summary>
internal static class UsageErrors
{
    // What people try from other tools, by the command before it.
    private static readonly Dictionary<(string Command, string Word), string> Advice = new()
    {
        [("walrus", "version")] = "Use `walrus --version`.",
        [("walrus", "server")] = "`walrus serve DISK…` runs an S3 server, and `walrus up` a network for development.",
        [("s3", "ls")] = "`walrus s3 bucket list` lists the buckets. For objects, run `eval \"$(walrus s3 env)\"`, and then `aws s3 ls`.",
        [("s3", "cp")] = "To copy objects, run `eval \"$(walrus s3 env)\"`, and then `aws s3 cp`.",
        [("s3", "mb")] = "Use `walrus s3 bucket create NAME`.",
        [("extend", "--epochs")] =
            "Use `walrus extend --blob-obj-id ID --epochs-extended N`. `walrus list-blobs` shows each blob's object id.",
    };

    /// <summary>Returns one sentence for each error. Follow-on errors from a misspelled name are omitted.</summary>
    public static IEnumerable<string> Describe(ParseResult parsed)
    {
        Command command = parsed.CommandResult.Command;
        if (FindUnknownOption(parsed) is { } option)
        {
            // Omit the option's value, because it may be a secret.
            IEnumerable<string> names = OptionsOf(parsed.CommandResult).SelectMany(static known => known.Aliases.Prepend(known.Name));
            return [Describe(command, "option", option.Split('=')[0], names)];
        }

        if (command.Subcommands.Count > 0 && parsed.UnmatchedTokens is [{ } name, ..])
            return [Describe(command, "command", name, ListNames(command.Subcommands))];
        if (command.Subcommands.Count > 0)
            return [$"Choose a command: {string.Join(", ", command.Subcommands.Select(static known => known.Name))}."];
        return parsed.Errors.Select(static error => error.Message).Distinct();
    }

    private static string Describe(Command command, string kind, string name, IEnumerable<string> known)
    {
        string? advice = Advice.GetValueOrDefault((command is RootCommand ? "walrus" : command.Name, name))
            ?? (Spelling.FindClosest(name, known) is { } meant ? $"Did you mean '{meant}'?" : null);
        return $"There is no {kind} '{name}'. {advice}".TrimEnd();
    }

    private static IEnumerable<string> ListNames(IEnumerable<Command> commands) =>
        commands.SelectMany(static known => known.Aliases.Prepend(known.Name));

    /// <summary>Finds an unknown option, which the parser treats as a positional argument.</summary>
    private static string? FindUnknownOption(ParseResult parsed)
    {
        HashSet<string> arguments =
        [
            .. parsed.CommandResult.Children.OfType<ArgumentResult>()
                .SelectMany(static argument => argument.Tokens).Select(static token => token.Value),
            .. parsed.UnmatchedTokens,
        ];
        return parsed.Tokens.TakeWhile(static token => token.Type != TokenType.DoubleDash).Select(static token => token.Value)
            .FirstOrDefault(text => arguments.Contains(text) && IsLikeOption(text));
    }

    private static bool IsLikeOption(string text) =>
        text.StartsWith('-') && text.TrimStart('-') is [var first, ..] && char.IsAsciiLetter(first)
        && !BlobId.TryParse(text, out _) && !Path.Exists(text);

    private static IEnumerable<Option> OptionsOf(CommandResult result) =>
        result.Parent is CommandResult parent
            ? result.Command.Options.Concat(OptionsOf(parent).Where(static option => option.Recursive))
            : result.Command.Options;
}
