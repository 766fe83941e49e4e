namespace Walrus.Architecture.Tests.Dependencies;

public sealed class ProjectTests
{
    [Fact]
    public void Every_product_project_is_assigned_to_a_layer() =>
        Findings.None(
            "Projects that Layers does not name",
            from project in ProjectFile.All
            where !project.IsTest && !Layers.Knows(project.Name)
            select project.Path);

    [Fact]
    public void Projects_reference_only_lower_layers() =>
        Findings.None(
            "References against the direction of dependencies",
            from project in ProjectFile.All
            where !project.IsTest && Layers.Knows(project.Name)
            from reference in project.References
            where !Layers.Reachable(project.Name).Contains(reference)
            select $"{project.Name} → {reference}");

    [Fact]
    public void Only_AppHost_and_tests_reference_executable_projects() =>
        Findings.None(
            "References to a program",
            from project in ProjectFile.All
            where !project.IsTest && project.Name != "AppHost"
            from reference in project.References
            where Layers.Hosts.Contains(reference)
            select $"{project.Name} → {reference}");

    [Fact]
    public void Test_projects_are_referenced_only_as_shared_libraries_of_other_tests() =>
        Findings.None(
            "References to a test project that is none of the libraries of tests",
            from project in ProjectFile.All
            from reference in project.References
            where ProjectFile.All.Any(other => other.Name == reference && other.IsTest && !(project.IsTest && other.IsTestLibrary))
            select $"{project.Name} → {reference}");

    [Fact]
    public void Package_versions_are_managed_centrally() =>
        Findings.None(
            "Versions outside Directory.Packages.props",
            from project in ProjectFile.All
            from package in project.Xml.Descendants("PackageReference")
            where package.Attribute("Version") is not null || package.Attribute("VersionOverride") is not null
            select $"{project.Path}: {(string?)package.Attribute("Include")}");

    [Fact]
    public void No_project_overrides_warnings_as_errors() =>
        Findings.None(
            "Projects that change what is an error",
            from project in ProjectFile.All
            where project.Xml.Descendants("TreatWarningsAsErrors").Any() || project.Xml.Descendants("WarningsNotAsErrors").Any()
            select project.Path);
}
