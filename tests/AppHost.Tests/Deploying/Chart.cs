using k8s;
using Walrus.AppHost.Deploying;

namespace Walrus.AppHost.Tests.Deploying;

/// <summary>Renders the real chart without a cluster.</summary>
internal static class Chart
{
    public static async Task<T[]> RenderAsync<T>(string values)
    {
        string installed = Path.Combine(Repository.Root, "artifacts", "helm", "bin", "helm");
        ExternalTool helm = new(File.Exists(installed) ? installed : "helm", ["--kubeconfig=/dev/null"], CancellationToken.None);
        string chart = Path.Combine(Repository.Root, "deploy", "helm", "walrus");
        string rendered = await helm.RunAsync("Invalid values.", ["template", "walrus", chart, "--kube-version=1.30.0", $"--set={values}"]);
        return [.. KubernetesYaml.LoadAllFromString(rendered, strict: true).OfType<T>()];
    }
}
