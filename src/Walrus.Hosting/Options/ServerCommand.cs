using System.CommandLine;
using System.CommandLine.Parsing;
using Walrus.Client.Text;
using Walrus.Hosting.Documents;
using Walrus.Hosting.Process;
using Walrus.Hosting.S3;

namespace Walrus.Hosting.Options;

/// <summary>Parses the server's command line. Each option becomes a configuration value, and other arguments are rejected.</summary>
internal sealed class ServerCommand
{
    private readonly RootCommand _root = new("A Walrus storage network: storage nodes, publisher, aggregator and ledger. "
        + "Every option is also configuration: Walrus:GatewayPort or Walrus__GatewayPort for --gateway-port.");
    private readonly ServerArguments _arguments;

    public ServerCommand()
    {
        _root.Subcommands.Add(OpenApiCommand.Create());
        _root.Subcommands.Add(OptionsPage.CreateCommand());
        _root.Subcommands.Add(HealthPage.CreateCommand());
        _root.Subcommands.Add(DevelopmentDeployment.CreateCommand());
        _root.Subcommands.Add(S3CheckCommand.Create());
        _arguments = new ServerArguments(_root, isShown: static _ => true);
    }

    /// <summary>Runs <paramref name="serve"/> with the given values, unless --help or --version was requested.</summary>
    /// <returns>The exit code, which is 2 if the command line is invalid.</returns>
    public async Task<int> RunAsync(string[] args, Func<IReadOnlyDictionary<string, string?>, Task<int>> serve)
    {
        _root.SetAction((result, _) => serve(_arguments.Given(result)));
        ParseResult parsed = _root.Parse(args, ServerArguments.Parsing);
        if (parsed.Errors.Count > 0)
        {
            await Console.Error.WriteLineAsync($"{ServerArguments.DescribeError(parsed, args)} See --help.");
            return 2;
        }

        return await parsed.InvokeAsync(
            new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null });
    }
}

/// <summary>Adds the server's options to a command, and reads their values.</summary>
internal sealed class ServerArguments
{
    /// <summary>Disables response files, so that a value may begin with @.</summary>
    public static readonly ParserConfiguration Parsing = new() { ResponseFileTokenReplacer = null };

    private readonly Dictionary<Option<string?>, ServerOption> _options = [];

    /// <summary>Adds all options to the command. The help text lists only the options that <paramref name="isShown"/> selects.</summary>
    public ServerArguments(Command command, Func<ServerOption, bool> isShown)
    {
        foreach (ServerOption option in ServerOption.All)
        {
            Option<string?> argument = new($"--{option.Name}")
            {
                // A flag may be given without a value.
                Arity = option.Values == ValueFormats.Flag.Expected ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne,
                Description = $"{option.Meaning} [{option.Values}; default: {option.Default}]",
                HelpName = "value",
                Hidden = !isShown(option),
            };
            argument.Validators.Add(RequireValue);
            command.Options.Add(argument);
            _options.Add(argument, option);
        }
    }

    /// <summary>Returns the values from the command line, keyed by their configuration keys.</summary>
    public Dictionary<string, string?> Given(ParseResult parsed) =>
        ListGiven(parsed).ToDictionary(static given => given.Option.Key, static given => (string?)given.Value);

    /// <summary>Returns the values from the command line, keyed by the options' names.</summary>
    public Dictionary<string, string> GivenByName(ParseResult parsed) =>
        ListGiven(parsed).ToDictionary(static given => given.Option.Name, static given => given.Value);

    /// <summary>
    /// Describes the first error. An unmatched argument may be a secret, so only option names are included in the message.
    /// </summary>
    public static string DescribeError(ParseResult parsed, string[] args)
    {
        if (parsed.CommandResult.Children.SelectMany(static child => child.Errors).FirstOrDefault() is { } error)
            return error.Message.Visible();
        if (parsed.UnmatchedTokens is not [{ } stray, ..])
            return parsed.Errors[0].Message.Visible();

        int index = Array.IndexOf(args, stray);
        return index == 0 || stray.StartsWith("--", StringComparison.Ordinal)
            ? $"Unrecognized command or argument '{NameIn(stray).Visible()}'."
            : $"{(index < 0 ? "An argument" : $"Argument {index + 1}")} belongs to no option. It is not shown, because it may be a secret.";
    }

    /// <summary>
    /// Rejects a value that looks like an option. If a shell variable is empty, the parser takes the next option as the value, and a later
    /// error message would print it.
    /// </summary>
    private static void RequireValue(OptionResult result)
    {
        if (result.Tokens is [{ } value] && ServerOption.All.Any(option => $"--{option.Name}" == NameIn(value.Value)))
            result.AddError($"{result.Option.Name} needs a value.");
    }

    private IEnumerable<(ServerOption Option, string Value)> ListGiven(ParseResult parsed) => _options
        .Where(pair => parsed.GetResult(pair.Key) is { Implicit: false })
        .Select(pair => (pair.Value, parsed.GetValue(pair.Key) ?? "true"));

    private static string NameIn(string argument) => argument.Split('=', ':', ' ')[0];
}
