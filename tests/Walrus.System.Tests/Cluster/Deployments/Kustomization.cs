namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>The fields of <c>kustomization.yaml</c> that the project uses. Any other field makes deserialization fail.</summary>
internal sealed class Kustomization
{
    public string ApiVersion { get; set; } = "";

    public string Kind { get; set; } = "";

    public string Namespace { get; set; } = "";

    public List<string> Resources { get; set; } = [];

    public List<Dictionary<string, string>> Images { get; set; } = [];

    public List<GeneratedFolder> ConfigMapGenerator { get; set; } = [];

    public List<GeneratedFolder> SecretGenerator { get; set; } = [];

    /// <summary>Returns the secret or ConfigMap with the specified name.</summary>
    public GeneratedFolder Find(string name) => ConfigMapGenerator.Concat(SecretGenerator).Single(folder => folder.Name == name);
}

/// <summary>A secret or ConfigMap that is generated from files.</summary>
internal sealed class GeneratedFolder
{
    public string Name { get; set; } = "";

    /// <summary>The source files, each in the form <c>path</c> or <c>name=path</c>.</summary>
    public List<string> Files { get; set; } = [];

    /// <summary>The source files that contain <c>name=value</c> lines.</summary>
    public List<string> Envs { get; set; } = [];

    /// <summary>Copies the files to the folder that represents a pod's volume.</summary>
    /// <param name="source">The folder of the kustomization.</param>
    /// <param name="target">The mount point of the volume.</param>
    public void Mount(string source, string target)
    {
        Directory.CreateDirectory(target);
        foreach (string[] file in Files.Select(static file => file.Split('=')))
            File.Copy(Path.Combine(source, file[^1]), Path.Combine(target, Path.GetFileName(file[0])));
    }

    /// <summary>Returns the value of a variable from the environment files.</summary>
    public string Value(string source, string name) => Envs
        .SelectMany(file => File.ReadLines(Path.Combine(source, file)))
        .Select(static line => line.Split('=', 2))
        .Single(line => line[0] == name)[1];
}
