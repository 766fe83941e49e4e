using System.Text.RegularExpressions;

namespace Walrus.Pack;

/// <summary>Precompiles assemblies of the portable build for a platform, unless they are unchanged since the last run.</summary>
internal sealed partial class Precompiler(Checkout checkout)
{
    private readonly string[] _programs =
        [checkout.PathOf("src", "Walrus.Server", "bin", "Release"), checkout.PathOf("src", "Walrus.Cli", "bin", "Release")];

    /// <summary>Returns the paths of the precompiled assemblies by their file names.</summary>
    public Dictionary<string, string> Compile(string platform)
    {
        Console.WriteLine($"Precompiling the packages for {platform}");
        string folder = Directory.CreateDirectory(checkout.PathOf("artifacts", "precompiled", platform)).FullName;
        string[] assemblies = [.. FilesOfPrograms("*.dll").DistinctBy(Path.GetFileName)];

        // The compiler needs the other assemblies too, as references.
        WriteIfDifferent(Path.Combine(folder, "files.txt"), assemblies.Select(path => $"{Path.GetFileName(path)}|{path}"));
        WriteIfDifferent(Path.Combine(folder, "command.txt"), FilesOfPrograms("*.deps.json").Select(File.ReadAllText));
        ILookup<bool, string> names = assemblies.Select(path => Path.GetFileName(path)).ToLookup(RunsEarly().IsMatch);
        WriteIfDifferent(Path.Combine(folder, "portable.txt"), names[false]);
        checkout.Dotnet(
            "build", checkout.PathOf("src", "Walrus.Server", "Image", "Precompile.proj"), "-target:CopyImageFiles",
            $"-p:RuntimeIdentifier={platform}", $"-p:PlatformFolder={Checkout.Escape(folder)}/");
        return names[true].ToDictionary(name => name, name => Path.Combine(folder, "root", "app", name));
    }

    private IEnumerable<string> FilesOfPrograms(string pattern) =>
        _programs.SelectMany(program => Directory.GetFiles(program, pattern).Order(StringComparer.Ordinal));

    private static void WriteIfDifferent(string file, IEnumerable<string> lines)
    {
        string text = string.Join('\n', lines);
        if (!File.Exists(file) || File.ReadAllText(file) != text)
            File.WriteAllText(file, text);
    }

    /// <summary>Matches what a start, a store or a common command runs much of. A precompiled assembly is 2.5 times as large.</summary>
    [GeneratedRegex(
        """
        ^(?!.*(Azure|Redis|Evm|Dashboard))
        (walrus|Walrus|Orleans|OpenTelemetry|Microsoft\.Extensions|Microsoft\.Data|Newtonsoft|Npgsql|NSec|System\.CommandLine|System\.IO)\.
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex RunsEarly();
}
