using k8s;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;

namespace Walrus.Cluster.Tests.Deployments;

/// <summary>What the folder <c>deploy/kubernetes</c> holds.</summary>
internal static class KubernetesFiles
{
    private static readonly string Folder = Path.Combine(Repository.Root, "deploy", "kubernetes");

    /// <summary>What is applied to a cluster of machines. A field that Kubernetes does not know fails.</summary>
    public static IReadOnlyList<object> Read() =>
        [.. ReadKustomization().Resources.SelectMany(static file =>
            KubernetesYaml.LoadAllFromString(File.ReadAllText(Path.Combine(Folder, file)), strict: true))];

    /// <summary>Which secrets are made of which files.</summary>
    public static Kustomization ReadKustomization() => new DeserializerBuilder()
        .WithNamingConvention(CamelCaseNamingConvention.Instance)
        .Build()
        .Deserialize<Kustomization>(File.ReadAllText(Path.Combine(Folder, "kustomization.yaml")));
}
