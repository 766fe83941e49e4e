namespace Walrus.Architecture.Tests.Dependencies;

/// <summary>Checks that the packages carry what their code needs. Inside the repository, project references would hide a gap.</summary>
public sealed class PackageTests
{
    private static readonly Dictionary<string, ProjectFile> Projects = ProjectFile.All.ToDictionary(static project => project.Name);

    private static readonly ProjectFile[] Packages =
        [.. ProjectFile.All.Where(static project => project.Xml.Descendants("IsPackable").Any(static flag => flag.Value == "true"))];

    [Fact]
    public void Seven_projects_are_packages() => Assert.Equal(
        [
            "Walrus.Aspire.Client", "Walrus.Aspire.Hosting", "Walrus.Aspire.S3", "Walrus.Cli", "Walrus.Sdk", "Walrus.Testing",
            "Walrus.Testing.S3",
        ],
        Packages.Select(static project => project.Name).Order(StringComparer.Ordinal));

    [Fact]
    public void Each_inner_assembly_of_a_library_is_carried_by_exactly_one_package()
    {
        IEnumerable<string> needed = Layers.Reachable("Walrus.Testing").Where(static name => !Packages.Contains(Projects[name]));
        Assert.Equal(needed.Order(), Packages.SelectMany(CarriedBy).Select(static project => project.Name).Order());
    }

    [Fact]
    public void A_package_depends_on_what_its_carried_assemblies_need() => Findings.None(
        "Missing package references",
        from package in Packages
        from missing in CarriedBy(package).SelectMany(DependenciesOf).Except(DependenciesOf(package))
        select $"{package.Name}: {missing}");

    private static IEnumerable<ProjectFile> CarriedBy(ProjectFile package) =>
        from assembly in Items(package, "Carried")
        select Projects[assembly == "Walrus.ServiceDefaults" ? "ServiceDefaults" : assembly];

    private static IEnumerable<string> DependenciesOf(ProjectFile project) => Items(project, "PackageReference");

    private static IEnumerable<string> Items(ProjectFile project, string kind) =>
        project.Xml.Descendants(kind).SelectMany(static item => ((string)item.Attribute("Include")!).Split(';'));
}
