using System.Collections.Concurrent;
using System.Diagnostics;
using Walrus.System.Tests.S3Clients.Places;

namespace Walrus.System.Tests.S3Clients.Clients;

/// <summary>
/// A shell with an empty home folder and a unique bucket name, in which all clients are configured for one deployment. It runs Debian's
/// clients or, with <c>prefersCurrent</c>, the clients that the campaign installed from conda-forge.
/// </summary>
public sealed class Terminal(Place place, bool prefersCurrent) : IDisposable
{
    private static readonly string Artifacts = Path.Combine(Repository.Root, "artifacts");
    private static readonly string CurrentClients = Path.Combine(Artifacts, "s3-clients", "bin");
    private static readonly string[] Names = ["plain", "with space", "a+b", "100%", "%2F", "crème brûlée", "海象", "a&b=c;d,e@(f)'~"];

    private readonly TemporaryFolder _home = new();
    private readonly ConcurrentQueue<string> _lines = new();

    /// <summary>The number of files in the campaign's tree. Set <c>WALRUS_TEST_FILES</c> to a lower number for a shorter run.</summary>
    public static int CampaignFiles => int.TryParse(Environment.GetEnvironmentVariable("WALRUS_TEST_FILES"), out int files) ? files : 2000;

    public string Bucket { get; } = $"bucket-{Guid.NewGuid():N}";

    public bool HasCurrentClients => prefersCurrent && Directory.Exists(CurrentClients);

    /// <summary>The output lines of the current or most recent script.</summary>
    public IReadOnlyCollection<string> Lines => _lines;

    public string PathOf(string name) => Path.Combine(_home.Path, name);

    /// <summary>Fills <c>tree/</c> with files of 1 to 50 KB whose names need escaping. One of them is empty.</summary>
    public void WriteTree(int files)
    {
        for (int index = 0; index < files; index++)
            WriteFile($"tree/{Names[index % 7]}/{index} {Names[index % Names.Length]}", index == 0 ? 0 : 1000 + index * 7919 % 49_000);
    }

    public void WriteFile(string name, int size)
    {
        byte[] bytes = new byte[size];
        new Random(size).NextBytes(bytes);
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(name))!);
        File.WriteAllBytes(PathOf(name), bytes);

        // Backdate the file. Listings use whole seconds, so a file uploaded in the second it was created would look newer than its object.
        File.SetLastWriteTimeUtc(PathOf(name), File.GetLastWriteTimeUtc(PathOf(name)).AddMinutes(-1));
    }

    /// <summary>Sources <c>profile.sh</c> and runs a script. The test fails at the first command that fails.</summary>
    public async Task RunAsync(string script, CancellationToken cancellationToken = default)
    {
        _lines.Clear();
        using Process shell = Process.Start(Describe(script))!;
        shell.StandardInput.Close();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(TimeSpan.FromMinutes(10));
        await using CancellationTokenRegistration kill = limit.Token.Register(() => shell.Kill(entireProcessTree: true));
        while (await shell.StandardOutput.ReadLineAsync(CancellationToken.None) is { } line)
            _lines.Enqueue(line);
        await shell.WaitForExitAsync(CancellationToken.None);
        Assert.True(shell.ExitCode == 0, $"Exit code {shell.ExitCode}:\n{string.Join('\n', _lines.TakeLast(25))}");
    }

    public void Dispose()
    {
        if (TestContext.Current.TestState?.Result == TestResult.Failed)
            TestContext.Current.TestOutputHelper?.WriteLine(place.Log);
        _home.Dispose();
    }

    private ProcessStartInfo Describe(string script)
    {
        ProcessStartInfo start = new(
            "bash",
            ["--norc", "-c", $"exec 2>&1; source \"$0\"\n{script}", Path.Combine(AppContext.BaseDirectory, "Clients", "profile.sh")])
        {
            WorkingDirectory = _home.Path,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };

        // Isolate the clients from the developer's own credentials and settings.
        start.Environment.Clear();
        start.Environment["HOME"] = _home.Path;
        start.Environment["PATH"] = $"{(HasCurrentClients ? $"{CurrentClients}:" : "")}/usr/bin:/bin";
        start.Environment["NODE_PATH"] = Path.Combine(Artifacts, "s3-sdks", "node_modules");
        start.Environment["ARTIFACTS"] = Artifacts;
        start.Environment["ENDPOINT"] = place.Endpoint;
        start.Environment["CERTIFICATE"] = place.CertificateFile ?? "";
        start.Environment["BUCKET"] = Bucket;
        start.Environment["AWS_ACCESS_KEY_ID"] = Place.AccessKey;
        start.Environment["AWS_SECRET_ACCESS_KEY"] = place.SecretKey;
        return start;
    }
}
