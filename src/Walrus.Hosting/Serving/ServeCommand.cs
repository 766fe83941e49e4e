using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Walrus.Client.Text;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Process;

namespace Walrus.Hosting.Serving;

/// <summary>
/// Implements the command <c>Walrus.Server serve</c>. Both <c>walrus serve</c> and the server's systemd unit invoke this command.
/// </summary>
internal sealed class ServeCommand
{
    private const int Done = 0, WrongUsage = 2;

    private readonly Argument<string[]> _disks = new("DISK")
    {
        Description = "A mounted disk or a folder on it, or a pattern such as /mnt/disk{1...4}. Without any, those of the last start.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private readonly Option<string> _selfSigned = new("--self-signed")
    {
        Description = "Make a TLS certificate for these comma-separated host names or addresses.",
        HelpName = "NAMES",
    };

    private readonly Option<string> _forget =
        new("--forget") { Description = "Return these comma-separated options to their defaults.", HelpName = "OPTIONS" };

    private readonly Option<string> _user =
        new("--user") { Description = $"The user of the unit; {ServiceUnit.DefaultUser} if not given.", HelpName = "NAME" };

    private readonly Option<bool> _removeDisks = Flag("--remove-disks", "Accept fewer disks than before, and empty the others.");
    private readonly Option<bool> _printUnit = Flag("--print-unit", "Print a systemd unit for this server instead of starting it.");
    private readonly Option<bool> _hideLink = Flag("--hide-link", "Keep the dashboard's login link out of the output.");
    private readonly Option<bool> _json = Flag("--json", "Print the result as JSON.");
    private readonly Command _command;
    private readonly ServerArguments _server;

    public ServeCommand()
    {
        _command = new Command("serve", "Founds and runs an S3 server on the disks of this machine. It remembers its disks and options.")
        {
            _disks, _selfSigned, _forget, _removeDisks, _printUnit, _user, _hideLink, _json,
        };
        _server = new ServerArguments(_command, isShown: static option => option.Name != "disks");
        _disks.Validators.Add(RefuseOptions);
        _command.Validators.Add(result =>
        {
            if (result.GetResult(_user) is not null && result.GetResult(_printUnit) is not { Implicit: false })
                result.AddError("--user needs --print-unit.");
        });
    }

    public static bool IsAskedFor(string[] args) => args is ["serve", ..];

    /// <summary>Prints the systemd unit if requested. Otherwise starts the server by calling <paramref name="run"/>.</summary>
    /// <returns>The exit code, which is 2 if the command line is invalid.</returns>
    public async Task<int> RunAsync(string[] args, Func<ServerStart, Task<int>> run)
    {
        _command.SetAction((parsed, _) => parsed.GetValue(_printUnit) ? PrintUnitAsync(parsed) : run(DescribeStart(parsed)));
        ParseResult result = new RootCommand { _command }.Parse(args, ServerArguments.Parsing);
        if (result.Errors.Count > 0)
            return await RefuseAsync($"{ServerArguments.DescribeError(result, args)} See --help.");
        return await result.InvokeAsync(
            new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null });
    }

    private static Option<bool> Flag(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.Zero };

    /// <summary>Rejects unknown options. The parser would otherwise accept a typo such as <c>--prot</c> as the path of a disk.</summary>
    private static void RefuseOptions(ArgumentResult disks)
    {
        // Show only the option's name, because its value may be a secret.
        if (disks.Tokens.FirstOrDefault(static token => token.Value.StartsWith('-')) is { } option)
            disks.AddError($"There is no option '{option.Value.Split('=', ':', ' ')[0]}'.");
    }

    private static async Task<int> RefuseAsync(string reason)
    {
        await Console.Error.WriteLineAsync(reason);
        return WrongUsage;
    }

    private ServeRequest ReadRequest(ParseResult parsed) => new(parsed.GetValue(_disks) ?? [], _server.GivenByName(parsed))
    {
        SelfSigned = parsed.GetValue(_selfSigned),
        Forget = [.. parsed.GetValue(_forget)?.Split(',').Select(static name => name.Trim().TrimStart('-')) ?? []],
        RemovesDisks = parsed.GetValue(_removeDisks),
    };

    private ServerStart DescribeStart(ParseResult parsed)
    {
        ServeBanner banner = new(Console.Out, Console.Error) { HidesLink = parsed.GetValue(_hideLink), IsJson = parsed.GetValue(_json) };
        return new ServerStart(Plan, async (process, services) =>
        {
            await banner.PrintAsync(process, services);
            ServiceUnit.ReportReady(Environment.GetEnvironmentVariable(ServiceUnit.SocketVariable));
        });

        ServerOptions Plan(IConfigurationManager configuration)
        {
            ServerOptions options = new ServePlan(ReadRequest(parsed), configuration, TimeProvider.System).Make();
            options.Served!.PrepareFolder();
            return options;
        }
    }

    private async Task<int> PrintUnitAsync(ParseResult parsed)
    {
        try
        {
            ServeRequest request = ReadRequest(parsed);
            HostApplicationBuilder host = Host.CreateApplicationBuilder(["--hostBuilder:reloadConfigOnChange=false"]);
            string[] variables = ServiceUnit.ListVariables(host.Configuration);
            ServerOptions options = new ServePlan(request, host.Configuration, TimeProvider.System).Make();
            ServiceUnit unit = new(request, options, parsed.GetValue(_user) ?? ServiceUnit.DefaultUser);
            string text = unit.Format(ServiceUnit.FindProgram());
            await Console.Out.WriteLineAsync(parsed.GetValue(_json) ? JsonSerializer.Serialize(new { unit = text }) : text);
            foreach (string line in unit.Advise(variables))
                await Console.Error.WriteLineAsync(line.Visible());
            return Done;
        }
        catch (Exception ex) when (ex is OptionException or IOException or UnauthorizedAccessException)
        {
            return await RefuseAsync(ServerFailure.Explain(ex));
        }
    }
}
