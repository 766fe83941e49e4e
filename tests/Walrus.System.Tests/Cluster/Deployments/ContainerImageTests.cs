using System.Text.Json;
using k8s.Models;

namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>Checks that the container image that the SDK builds for the server matches the deployment manifests.</summary>
public sealed class ContainerImageTests
{
    [Fact]
    public async Task The_manifests_use_the_container_images_tag_user_and_ports()
    {
        ToolRun project = await ToolRun.OfAsync(
            "dotnet", "msbuild", Path.Combine(Repository.Root, "src", "Walrus.Server"), "-target:ComputeContainerBaseImage",
            "-getProperty:ContainerBaseImage,ContainerRepository,ContainerImageTag,ContainerUser", "-getItem:ContainerPort");
        using JsonDocument image = JsonDocument.Parse(project.Output);
        JsonElement properties = image.RootElement.GetProperty("Properties");
        string Property(string name) => properties.GetProperty(name).GetString()!;

        // The plain runtime image does not include ASP.NET Core.
        Assert.Contains("/dotnet/aspnet:", Property("ContainerBaseImage"), StringComparison.Ordinal);
        Dictionary<string, string> named = Assert.Single(KubernetesFiles.ReadKustomization().Images);
        Assert.Equal((named["newName"], named["newTag"]), (Property("ContainerRepository"), Property("ContainerImageTag")));
        using JsonDocument aspire =
            JsonDocument.Parse(await File.ReadAllTextAsync(Path.Combine(Repository.Root, "aspire-manifest.json")));
        Assert.Equal(
            $"{Property("ContainerRepository")}:{Property("ContainerImageTag")}",
            aspire.RootElement.GetProperty("resources").GetProperty("gateway").GetProperty("image").GetString());
        string[] ports = [.. image.RootElement.GetProperty("Items").GetProperty("ContainerPort").EnumerateArray()
            .Select(static port => port.GetProperty("Identity").GetString()!).Order()];
        V1PodSpec[] pods = [.. KubernetesFiles.Read().OfType<V1StatefulSet>().Select(static set => set.Spec.Template.Spec)
            .Where(pod => pod.Containers[0].Image == named["name"])];
        Assert.Equal(
            ports,
            pods.SelectMany(static pod => pod.Containers[0].Ports).Select(static port => $"{port.ContainerPort}").Distinct().Order());
        Assert.All(pods, pod => Assert.Equal($"{pod.SecurityContext.RunAsUser}", Property("ContainerUser")));
    }
}
