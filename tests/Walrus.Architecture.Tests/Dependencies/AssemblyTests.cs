using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Walrus.Architecture.Tests.Dependencies;

/// <summary>Checks the references of the compiled assemblies, regardless of what the project files declare.</summary>
public sealed class AssemblyTests
{
    /// <summary>
    /// The references of each product assembly in the test's output folder, keyed by project name. Only ServiceDefaults has an assembly
    /// name that differs from its project name.
    /// </summary>
    private static readonly Dictionary<string, string[]> References = Directory
        .EnumerateFiles(AppContext.BaseDirectory, "Walrus.*.dll")
        .Where(file => Path.GetFileName(file) is not ("Walrus.Architecture.Tests.dll" or "Walrus.Support.dll"))
        .ToDictionary(file => ProjectOf(Path.GetFileNameWithoutExtension(file)), ReadReferences);

    [Fact]
    public void The_checks_cover_the_main_product_assemblies()
    {
        string[] libraries =
        [
            "Walrus.Core", "Walrus.Ledger", "Walrus.Storage", "Walrus.Client", "Walrus.Grains",
            "Walrus.Node", "Walrus.Gateway", "Walrus.Hosting",
        ];
        Assert.Superset(libraries.ToHashSet(), References.Keys.ToHashSet());
    }

    [Fact]
    public void Assemblies_reference_only_lower_layers() =>
        Findings.None(
            "Assemblies that use one of a higher layer",
            from assembly in References
            from used in assembly.Value.Select(ProjectOf)
            where Layers.Knows(used) && !Layers.Reachable(assembly.Key).Contains(used)
            select $"{assembly.Key} → {used}");

    [Fact]
    public void Lower_layers_do_not_reference_forbidden_frameworks() =>
        Findings.None(
            "Assemblies that use a framework they must not know",
            from rule in Layers.Forbidden
            from used in References[rule.Key]
            where rule.Value.Any(framework => used.StartsWith(framework, StringComparison.Ordinal))
            select $"{rule.Key} → {used}");

    private static string ProjectOf(string assembly) => assembly == "Walrus.ServiceDefaults" ? "ServiceDefaults" : assembly;

    private static string[] ReadReferences(string file)
    {
        using PEReader image = new(File.OpenRead(file));
        MetadataReader metadata = image.GetMetadataReader();
        return [.. metadata.AssemblyReferences.Select(handle => metadata.GetString(metadata.GetAssemblyReference(handle).Name))];
    }
}
