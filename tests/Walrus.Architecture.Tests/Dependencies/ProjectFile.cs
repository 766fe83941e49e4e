using System.Xml.Linq;

namespace Walrus.Architecture.Tests.Dependencies;

/// <summary>A parsed project file and its path relative to the repository root.</summary>
internal sealed record ProjectFile(string Path, XElement Xml)
{
    /// <summary>All projects except the samples, which build against the packages.</summary>
    public static IReadOnlyList<ProjectFile> All { get; } =
        [.. Repository.Files(".csproj").Where(path => !path.StartsWith("samples/", StringComparison.Ordinal))
            .Select(path => new ProjectFile(path, XElement.Parse(Repository.Read(path))))];

    public string Name => System.IO.Path.GetFileNameWithoutExtension(Path);

    public bool IsTest => Path.StartsWith("tests/", StringComparison.Ordinal);

    /// <summary>Whether this is a library that test projects share.</summary>
    public bool IsTestLibrary => IsTest && Xml.Descendants("OutputType").Any(static type => type.Value == "Library");

    /// <summary>The names of the projects that this project compiles against.</summary>
    public IEnumerable<string> References =>
        from reference in Xml.Descendants("ProjectReference")
        where (string?)reference.Attribute("ReferenceOutputAssembly") != "false"
        select System.IO.Path.GetFileNameWithoutExtension(((string)reference.Attribute("Include")!).Replace('\\', '/'));
}
