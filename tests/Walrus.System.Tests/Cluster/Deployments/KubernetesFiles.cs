using k8s;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;

namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>Reads the files in <c>deploy/kubernetes</c>.</summary>
internal static class KubernetesFiles
{
    private static readonly string Folder = Path.Combine(Repository.Root, "deploy", "kubernetes");

    /// <summary>Reads the resources that are applied to a Kubernetes cluster. Throws if a resource has an unknown field.</summary>
    public static IReadOnlyList<object> Read() =>
        [.. ReadKustomization().Resources.SelectMany(static file =>
            KubernetesYaml.LoadAllFromString(File.ReadAllText(Path.Combine(Folder, file)), strict: true))];

    /// <summary>Reads the kustomization, which specifies the files that each secret is generated from.</summary>
    public static Kustomization ReadKustomization() => new DeserializerBuilder()
        .WithNamingConvention(CamelCaseNamingConvention.Instance)
        .Build()
        .Deserialize<Kustomization>(File.ReadAllText(Path.Combine(Folder, "kustomization.yaml")));
}
