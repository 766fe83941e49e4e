using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.Starts;

/// <summary>
/// Replays the starts in <c>starts-1.4.txt</c>, which were recorded with release 1.4.0. To record them again, set
/// <c>WALRUS_RECORD_STARTS</c> to the full path of that release's <c>Walrus.Server.dll</c>.
/// </summary>
[LinuxOnly]
public sealed partial class RecordedStartTests : IAsyncDisposable
{
    private const string Arrow = " => ", Today = "    today";

    private static readonly string Table = Path.Combine(Repository.Root, "tests/Walrus.Scenario.Tests/Server/Starts/starts-1.4.txt");
    private static readonly string? Release = Environment.GetEnvironmentVariable("WALRUS_RECORD_STARTS");
    private static readonly string[] Markers =
    [
        "discarded-copies", "disks-replaced", "founding", "grace-pending", "last-restore", "restored-names", "rewound-bookmarks",
        "took-over",
    ];

    private readonly StartSituations _situations = new();

    public ValueTask DisposeAsync() => _situations.DisposeAsync();

    [Fact]
    public async Task Every_start_ends_as_recorded()
    {
        await _situations.PrepareAsync();
        string[] lines = await File.ReadAllLinesAsync(Table);
        List<string> differences = [];
        foreach ((int index, string line) in lines.Index().Where(static line => line.Item is [not ('#' or ' '), ..]).ToList())
        {
            string situation = line.Split(Arrow)[0], outcome = await StartAsync(situation.Split(' '));
            string expected = lines.ElementAtOrDefault(index + 1)?.Split(Arrow) is [Today, var changed] ? changed : line.Split(Arrow)[^1];
            lines[index] = situation + Arrow + outcome;
            if (outcome != expected)
                differences.Add(lines[index]);
        }

        if (Release is not null)
            await File.WriteAllLinesAsync(Table, lines);
        else
            Assert.True(differences is [], string.Join('\n', differences));
    }

    /// <summary>Runs a start that must fail, and returns its exit code and message.</summary>
    private static async Task<(int ExitCode, string Message)> FailAsync(string[] arguments)
    {
        if (Release is null)
            return (2, await HostedServer.RefusalAsync(arguments));
        return await ServerProcessHandle.RunToEndAsync(arguments, environment: null, Release);
    }

    private static async Task<int> StartAndStopAsync(string[] arguments)
    {
        if (Release is null)
        {
            await (await HostedServer.StartAsync(arguments, environment: null)).StopAsync();
            return 0;
        }

        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(arguments, environment: null, assembly: Release);
        return await server.TerminateAsync();
    }

    private static string? NameIfDecided(string file) =>
        Markers.Contains(Path.GetFileName(file)) ? Path.GetFileName(file) : file.Contains("/ledger-") ? "bookmarks" : null;

    /// <summary>
    /// Describes the outcome of a start. The first attempt finds the gateway's port taken, so it ends after its decision, and before the
    /// nodes can remove any marker. If that was the only obstacle, a second attempt must succeed.
    /// </summary>
    private async Task<string> StartAsync(string[] situation)
    {
        string[] arguments = _situations.Arrange(situation[0], situation[1..]);
        Dictionary<string, string> before = _situations.HashFiles();
        int port = int.Parse(arguments[Array.IndexOf(arguments, "--gateway-port") + 1], CultureInfo.InvariantCulture);
        (int ExitCode, string Message) end;
        using (TcpListener busy = new(IPAddress.Loopback, port))
        {
            busy.Start();
            end = await FailAsync(arguments);
        }

        Dictionary<string, string> after = _situations.HashFiles();
        string[] changed = [.. before.Except(after).Concat(after.Except(before)).Select(static file => file.Key)];
        if (!end.Message.Contains("--gateway-port", StringComparison.Ordinal))
            return $"exit {end.ExitCode}, {Describe(changed)}: {Generalize(end.Message)}";
        return $"exit {await StartAndStopAsync(arguments)}, {Describe(changed.Select(NameIfDecided).OfType<string>())}";

        static string Describe(IEnumerable<string> files) =>
            files.Any() ? $"writes {string.Join(' ', files.Distinct().Order(StringComparer.Ordinal))}" : "writes nothing";
    }

    private string Generalize(string message) => Varying().Replace(message.Replace($"{_situations.Root}/", ""), "N");

    [GeneratedRegex(@"(?<=network )[\w-]{16,}|\d[\d: -]+Z|\d+")]
    private static partial Regex Varying();
}
