using System.Diagnostics;
using Walrus.Cli;
using Walrus.Cli.Output;
using Walrus.Network.Support.Cli.Support;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Cli.S3;

/// <summary>Runs <c>walrus s3</c> over real sockets.</summary>
internal static class S3Run
{
    public static Task<CliRun> OfAsync(params string[] arguments) => OfAsync(TimeProvider.System, arguments);

    public static Task<CliRun> OfAsync(TimeProvider clock, string[] arguments) => OfAsync(clock, answer: null, arguments);

    /// <summary>Runs a command as at a terminal, and gives this answer to every question.</summary>
    public static Task<CliRun> AnsweringAsync(string answer, params string[] arguments) => OfAsync(TimeProvider.System, answer, arguments);

    /// <summary>Runs a command that must succeed against a test network, and returns its output.</summary>
    public static async Task<string> RunS3Async(this WalrusNetwork network, params string[] arguments)
    {
        using TemporaryFolder data = new();
        await network.WriteS3EnvironmentAsync(data.Path);
        CliRun run = await OfAsync([.. arguments, "--data", data.Path]);
        Assert.True(run.ExitCode == 0, $"{run}");
        return run.Out;
    }

    /// <summary>Writes <c>s3.env</c>, from which commands run with <c>--data</c> read the test network's URL and root key.</summary>
    public static async Task WriteS3EnvironmentAsync(this WalrusNetwork network, string data)
    {
        string endpoint = (await network.ListenAsync()).S3.GetLeftPart(UriPartial.Authority);
        string key = $"AWS_ACCESS_KEY_ID={network.S3.AccessKey}\nAWS_SECRET_ACCESS_KEY={network.S3.SecretKey}";
        await File.WriteAllTextAsync(Path.Combine(data, "s3.env"), $"AWS_ENDPOINT_URL={endpoint}\n{key}\nAWS_REGION=us-east-1\n");
    }

    /// <summary>Runs a script in a shell in which the <c>walrus</c> command is defined.</summary>
    public static async Task<CliRun> InShellAsync(string folder, string script)
    {
        string[] arguments =
            ["-c", $"walrus() {{ dotnet \"$0\" \"$@\"; }}; {script}", Path.Combine(AppContext.BaseDirectory, "walrus.dll")];
        CommandRun run = await CommandRun.OfAsync(new ProcessStartInfo("sh", arguments) { WorkingDirectory = folder });
        return new CliRun(run.ExitCode, run.Out, run.Error);
    }

    private static Task<CliRun> OfAsync(TimeProvider clock, string? answer, string[] arguments) => Task.Run(() =>
    {
        using StringWriter output = new(), error = new();
        Func<string?>? read = answer is null ? null : () => answer;
        using CommandConsole console = new(output, error, errorIsTerminal: false, clock) { ReadAnswer = read };
        return new CliRun(CommandLine.Run(["s3", .. arguments], console), output.ToString(), error.ToString());
    });
}
