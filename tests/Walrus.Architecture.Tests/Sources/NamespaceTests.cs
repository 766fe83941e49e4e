using System.Text.RegularExpressions;

namespace Walrus.Architecture.Tests.Sources;

public sealed partial class NamespaceTests
{
    /// <summary>A user needs one <c>using</c> for each of these libraries, so their namespaces are flat.</summary>
    private static readonly string[] Flat = ["src/Walrus.Sdk/", "src/Walrus.Testing", "src/Walrus.Aspire."];

    [Fact]
    public void Outside_the_libraries_for_users_each_namespace_is_its_folder() => Findings.None(
        "Files in another namespace than their folder",
        from path in Repository.Files(".cs")
        where path.Split('/') is ["src" or "tests", _, _, ..]
        where !Flat.Any(library => path.StartsWith(library, StringComparison.Ordinal))
        from declared in Declaration().Matches(Repository.Read(path))
        where declared.Groups["name"].Value != NamespaceOf(path)
        select $"{path}: {declared.Groups["name"].Value}");

    private static string NamespaceOf(string path)
    {
        string folders = string.Join('.', path.Split('/')[1..^1]);
        return folders.StartsWith("Walrus.", StringComparison.Ordinal) ? folders : $"Walrus.{folders}";
    }

    [GeneratedRegex(@"^namespace (?<name>Walrus[\w.]*);", RegexOptions.Multiline)]
    private static partial Regex Declaration();
}
