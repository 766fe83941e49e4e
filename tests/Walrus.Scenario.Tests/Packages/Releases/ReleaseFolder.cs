using System.Xml.Linq;
using Walrus.Scenario.Tests.Packages.Installing;

namespace Walrus.Scenario.Tests.Packages.Releases;

/// <summary>
/// Provides the release in the WALRUS_RELEASE folder. If that variable is not set, it builds a release from a clone with core.autocrlf
/// enabled.
/// </summary>
public sealed class ReleaseFolder : IAsyncLifetime
{
    private readonly UserFolder _builder = new(output: null);

    public static string Version { get; } = XElement.Parse(Repository.Read("Directory.Build.props")).Descendants("Version").Single().Value;

    public string Path { get; private set; } = Environment.GetEnvironmentVariable("WALRUS_RELEASE") ?? "";

    public string this[string name] => System.IO.Path.Combine(Path, name);

    public async ValueTask InitializeAsync()
    {
        if (Path.Length > 0)
            return;
        await _builder.CloneAsync();
        await _builder.RunAsync(_builder["clone/pack"], "--release", "--output", "release");
        Directory.Delete(_builder["clone"], recursive: true);
        Path = _builder["release"];
    }

    public ValueTask DisposeAsync()
    {
        _builder.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Unpacks a platform's archive, and returns its folder.</summary>
    internal async Task<string> UnpackAsync(string platform, UserFolder user)
    {
        string name = $"walrus-{Version}-{platform}";
        if (platform == "win-x64")
            await System.IO.Compression.ZipFile.ExtractToDirectoryAsync(this[name + ".zip"], user[""]);
        else
            await user.RunAsync("tar", "-xzf", this[name + ".tar.gz"]);
        return user[name];
    }
}
