using System.Diagnostics;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Walrus.Scenario.Tests.Packages.Installing;

/// <summary>
/// A folder outside the checkout with its own NuGet cache, so that no Walrus package stays cached after the test. The machine's cache is a
/// read-only fallback for third-party packages.
/// </summary>
internal sealed partial class UserFolder(ITestOutputHelper? output) : IDisposable
{
    private const string ListInputs = """
        <Target Name="ListInputs" AfterTargets="CoreCompile"><WriteLinesToFile File="inputs.txt" Lines="@(Analyzer->'%(Filename)');@(ReferencePath->'%(Filename)')" /></Target>
        """;

    private readonly TemporaryFolder _folder = new();
    private readonly List<Process> _processes = [];
    private readonly Dictionary<string, string> _environment =
        new() { ["MSBUILDDISABLENODEREUSE"] = "1", ["DOTNET_NOLOGO"] = "1", ["NuGetAudit"] = "false" };
    private string _version = "";

    public string this[string name] => Path.Combine(_folder.Path, name);

    /// <summary>Returns a C# example from a page in docs/, with the specified replacements applied.</summary>
    public static string Example(string page, int index, params (string Old, string New)[] changes) =>
        changes.Aggregate(CodeBlock().Matches(Repository.Read($"docs/{page}"))[index].Groups[1].Value, (code, change) =>
        {
            Assert.Contains(change.Old, code, StringComparison.Ordinal);
            return code.Replace(change.Old, change.New, StringComparison.Ordinal);
        });

    /// <summary>Returns the version of a third-party package that the checkout uses, which is therefore already cached.</summary>
    public static string VersionOf(string package)
    {
        XElement versions = XElement.Parse(Repository.Read("Directory.Packages.props"));
        string version = (string)versions.Descendants("PackageVersion")
            .Single(item => (string?)item.Attribute("Include") == package).Attribute("Version")!;
        return version.StartsWith('$') ? versions.Descendants(version[2..^1]).Single().Value : version;
    }

    /// <summary>Clones the repository into the <c>clone</c> folder with CRLF line endings, as Git for Windows does by default.</summary>
    public Task CloneAsync() =>
        RunAsync("git", "clone", "--quiet", "--config", "core.autocrlf=true", new Uri(Repository.Root).AbsoluteUri, "clone");

    public async Task PackAsync(string checkout, params string[] options)
    {
        _version = (await RunAsync(Path.Combine(checkout, "pack"), [.. options, "--output", "feed"])).Split('\n')[^1];
        _environment["NUGET_FALLBACK_PACKAGES"] =
            (await RunAsync("dotnet", "nuget", "locals", "global-packages", "--list")).Split(": ", 2)[1];
        _environment["NUGET_PACKAGES"] = this["cache"];
        await File.WriteAllTextAsync(
            this["nuget.config"], """<configuration><packageSources><add key="walrus" value="feed" /></packageSources></configuration>""");
    }

    public void WriteProject(string name, string sdk, string package, string code, string items = "")
    {
        Directory.CreateDirectory(this[name]);
        File.WriteAllText(this[$"{name}/{name}.cs"], code);
        File.WriteAllText(this[$"{name}/{name}.csproj"], $"""
            <Project Sdk="{sdk}">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>{Repository.TargetFramework}</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
              </PropertyGroup>
              <ItemGroup><PackageReference Include="{package}" Version="{_version}" />{items}</ItemGroup>
              {ListInputs}
            </Project>
            """);
    }

    /// <summary>Copies the gallery into the <c>sample</c> folder, and adds the specified examples to its test project.</summary>
    public void CopySample(params string[] examples)
    {
        string source = Path.Combine(Repository.Root, "samples", "Gallery");
        IEnumerable<string> files =
            Directory.EnumerateFiles(source, "*", SearchOption.AllDirectories).Select(file => Path.GetRelativePath(source, file));
        foreach (string file in files.Where(
            file => !file.Split(Path.DirectorySeparatorChar).Any(folder => folder is "bin" or "obj" or "data")))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(this[$"sample/{file}"])!);
            File.Copy(Path.Combine(source, file), this[$"sample/{file}"]);
        }

        foreach ((int index, string example) in examples.Index())
            File.WriteAllText(this[$"sample/Gallery.Tests/Example{index}.cs"], $"namespace Examples;\n{example}");
        File.WriteAllText(this["sample/Gallery.Tests/Gallery.Tests.csproj.user"], $"<Project>{ListInputs}</Project>");
        _environment["WalrusFeed"] = this["feed"];
        _environment["AWS_EC2_METADATA_DISABLED"] = "true";
    }

    public void SetVariable(string name, string value) => _environment[name] = value;

    public Process Start(string program, params string[] arguments)
    {
        ProcessStartInfo start =
            new(program, arguments) { WorkingDirectory = _folder.Path, RedirectStandardOutput = true, RedirectStandardError = true };
        start.RedirectStandardInput = true;
        foreach ((string name, string value) in _environment)
            start.Environment[name] = value;
        Process process = Process.Start(start)!;
        lock (_processes)
            _processes.Add(process);
        return process;
    }

    /// <summary>Runs a program that must succeed, and returns its output.</summary>
    public async Task<string> RunAsync(string program, params string[] arguments)
    {
        long started = Stopwatch.GetTimestamp();
        Process process = Start(program, arguments);
        string[] text = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        string command = $"{Path.GetFileName(program)} {string.Join(' ', arguments)}";
        output?.WriteLine($"{Stopwatch.GetElapsedTime(started).TotalSeconds:F1} s: {command}");
        Assert.True(process.ExitCode == 0, $"{command} ended with {process.ExitCode}:\n{text[1]}\n{text[0]}");
        return text[0].Trim();
    }

    public static string ProgramOf(string project) => $"{project}/bin/Debug/{Repository.TargetFramework}/{Path.GetFileName(project)}.dll";

    public Task<string> RunProjectAsync(string name, params string[] arguments) => RunAsync("dotnet", [ProgramOf(name), .. arguments]);

    public void Dispose()
    {
        foreach (Process process in _processes)
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
            process.Dispose();
        }

        _folder.Dispose();
    }

    [GeneratedRegex("```csharp\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex CodeBlock();
}
