using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Configuration;

/// <summary>The global options of the official CLI, which may appear before or after any subcommand.</summary>
internal static class ConfigurationOptions
{
    private static readonly Option<string> File = new("--config")
    {
        Description =
            "Client configuration that names the gateway (rpc_urls) and the key file (wallet_config). Options and variables override it.",
        HelpName = "FILE",
        Recursive = true,
    };

    private static readonly Option<string> Context = CreateContext();

    /// <summary>Lets commands that do not need a key file accept and ignore <c>--wallet</c>.</summary>
    private static readonly Option<string> UnusedWallet = new("--wallet") { Hidden = true, Recursive = true };

    private const string TraceToFile = "file=";

    private static readonly Option<string> Trace = new Option<string>("--trace-cli")
    {
        Description = "Write a line of JSON for each HTTP request to a file.",
        HelpName = $"{TraceToFile}PATH",
        Recursive = true,
    }.Accept(
        static text => text.StartsWith(TraceToFile, StringComparison.Ordinal) && text.Length > TraceToFile.Length,
        $"{TraceToFile}PATH");

    /// <summary>The official client's <c>--encoding-type</c> option. Its only value, RS2, is validated and then ignored.</summary>
    private static readonly Option<string> Encoding = new Option<string>("--encoding-type") { Hidden = true, Recursive = true }
        .Accept(static text => text.Equals(nameof(EncodingType.RS2), StringComparison.OrdinalIgnoreCase), nameof(EncodingType.RS2));

    public static IEnumerable<Option> All => [File, Context, CreateGasBudget(), Trace, UnusedWallet, Encoding];

    /// <summary>Starts tracing a command's requests if the user enabled tracing.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static RequestTrace? StartTrace(this ParseResult parsed) =>
        parsed.GetValue(Trace) is { } target ? new RequestTrace(target[TraceToFile.Length..]) : null;

    /// <summary>Reads the configuration file that the user specified, or returns null if there is none.</summary>
    /// <exception cref="CommandFailedException">The file cannot be read.</exception>
    public static ClientConfiguration? Configuration(this ParseResult parsed) =>
        parsed.GetValue(File) is { } path ? ClientConfiguration.Read(path, parsed.GetValue(Context)) : null;

    private static Option<string> CreateContext()
    {
        Option<string> context = new("--context")
        {
            Description = "Context of the configuration; its default_context if not given.",
            HelpName = "NAME",
            Recursive = true,
        };
        context.Validators.Add(static result =>
        {
            if (result.GetResult(File) is null)
                result.AddError($"Use {result.Option.Name} together with {File.Name}.");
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
