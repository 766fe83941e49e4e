using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Configuration;

/// <summary>The global options of the official CLI, which may appear before or after any subcommand.</summary>
internal static class ConfigurationOptions
{
    private const string FileName = "--config", ContextName = "--context", TraceName = "--trace-cli", TraceToFile = "file=";

    public static IEnumerable<Option> CreateAll()
    {
        Option<string> file = new(FileName)
        {
            Description = "Client configuration that names the gateway (rpc_urls) and the key file (wallet_config). "
                + "Options and variables override it.",
            HelpName = "FILE",
            Recursive = true,
        };

        // Commands that do not need a key file accept and ignore this option.
        Option<string> unusedWallet = new("--wallet") { Hidden = true, Recursive = true };
        return [file, CreateContext(file), CreateGasBudget(), CreateTrace(), unusedWallet, CreateEncodingType()];
    }

    /// <summary>Starts tracing a command's requests if the user enabled tracing.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static RequestTrace? StartTrace(this ParseResult parsed) =>
        parsed.GetGlobal(TraceName) is { } target ? new RequestTrace(target[TraceToFile.Length..]) : null;

    /// <summary>Reads the configuration file that the user specified, or returns null if there is none.</summary>
    /// <exception cref="CommandFailedException">The file cannot be read.</exception>
    public static ClientConfiguration? Configuration(this ParseResult parsed) =>
        parsed.GetGlobal(FileName) is { } path ? ClientConfiguration.Read(path, parsed.GetGlobal(ContextName)) : null;

    private static string? GetGlobal(this ParseResult parsed, string name) => parsed.GetValue(parsed.GlobalOption(name));

    private static Option<string> CreateTrace() => new Option<string>(TraceName)
    {
        Description = "Write a line of JSON for each HTTP request to a file.",
        HelpName = $"{TraceToFile}PATH",
        Recursive = true,
    }.Accept(
        static text => text.StartsWith(TraceToFile, StringComparison.Ordinal) && text.Length > TraceToFile.Length,
        $"{TraceToFile}PATH");

    /// <summary>The official client's <c>--encoding-type</c> option. Its only value, RS2, is validated and then ignored.</summary>
    private static Option<string> CreateEncodingType() => new Option<string>("--encoding-type") { Hidden = true, Recursive = true }
        .Accept(static text => text.Equals(nameof(EncodingType.RS2), StringComparison.OrdinalIgnoreCase), nameof(EncodingType.RS2));

    private static Option<string> CreateContext(Option<string> file)
    {
        Option<string> context = new(ContextName)
        {
            Description = "Context of the configuration; its default_context if not given.",
            HelpName = "NAME",
            Recursive = true,
        };
        context.Validators.Add(result =>
        {
            if (result.GetResult(file) is null)
                result.AddError($"Use {result.Option.Name} together with {FileName}.");
        });
        return context;
    }

    private static Option<string> CreateGasBudget()
    {
        Option<string> budget =
            NumberOption.Create("--gas-budget", "N", "Accepted and ignored: --max-fee limits fees.", 0, long.MaxValue);
        budget.Recursive = true;
        return budget;
    }
}
