using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.Logging;

#pragma warning disable ASPIREPIPELINES001 // Pipeline steps are an experimental API, and the only way to report to the Aspire CLI.

namespace Aspire.Hosting;

/// <summary>
/// Publishes a Walrus resource as a container with a data volume. Warns if the deployment allows too much access, or if it could lose data
/// or money.
/// </summary>
internal static class PublishedNetwork
{
    public const string DataFolder = "/data";

    public static IResourceBuilder<WalrusResource> AsContainer(IResourceBuilder<WalrusResource> walrus)
    {
        ContainerResource container = AsContainerWithVolume(walrus);
        AddCheck(walrus, $"check-{container.Name}", step => WarnOfAccessAsync(walrus.Resource, container, step));
        // The container that replaces an executable has no connection string of its own.
        return walrus.WithManifestPublishingCallback(async manifest =>
        {
            await manifest.WriteContainerAsync(container).ConfigureAwait(false);
            manifest.WriteConnectionString(walrus.Resource);
        });
    }

    /// <summary>Publishes one server process. This removes the arguments that it has so far.</summary>
    public static ContainerResource AsContainerWithVolume(IResourceBuilder<ExecutableResource> server)
    {
        string name = server.Resource.Name;
        ContainerResource container = null!;
        server.PublishAsDockerFile(published => container = published.WithVolume($"{name}-data", DataFolder).Resource);
        server.ApplicationBuilder.Eventing.Subscribe<BeforeStartEvent>((_, _) =>
        {
            // A volume that the user added replaces the default volume.
            foreach (ContainerMountAnnotation replaced in ListDataMounts(container).SkipLast(1))
                container.Annotations.Remove(replaced);
            return Task.CompletedTask;
        });
        AddCheck(server, $"check-volume-{name}", step => WarnOfVolumeAsync(container, step));
        return container;
    }

    /// <summary>Replaces a resource in the model with a parameter of the same name, and returns that parameter's value.</summary>
    public static ReferenceExpression AsConnectionString(IDistributedApplicationBuilder application, IResource resource)
    {
        application.Resources.Remove(application.Resources.Single(other => other.Name == resource.Name));
        // A service may still wait for the resource. Remove these annotations, or a publisher would treat it as a container.
        IResourceAnnotation[] image =
            [.. resource.Annotations.Where(item => item is ContainerImageAnnotation or DockerfileBuildAnnotation)];
        foreach (IResourceAnnotation annotation in image)
            resource.Annotations.Remove(annotation);
        ParameterResource parameter = (ParameterResource)application.AddConnectionString(resource.Name).Resource;
        return ReferenceExpression.Create($"{parameter}");
    }

    public static bool IsExternal(IResource resource, string endpoint) =>
        resource.Annotations.OfType<EndpointAnnotation>().Any(candidate => candidate.Name == endpoint && candidate.IsExternal);

    private static void AddCheck(IResourceBuilder<IResource> server, string name, Func<PipelineStepContext, Task> check) =>
        server.WithPipelineStepFactory(
            name, check, requiredBy: [WellKnownPipelineSteps.Publish, WellKnownPipelineSteps.Deploy, "publish-manifest"]);

    private static Task WarnOfVolumeAsync(ContainerResource container, PipelineStepContext step)
    {
        if (ListDataMounts(container) is [.., { Type: ContainerMountType.Volume } volume] && !IsPersistent(container, volume, step.Model))
        {
            Warn(step, $"'{container.Name}' has no persistent volume. On Kubernetes, a replaced pod would lose all its data. "
                + $"Add .WithPersistentVolume(kubernetes.AddPersistentVolume(\"{volume.Source}\")). "
                + "Azure Container Apps is not supported.");
        }

        return Task.CompletedTask;
    }

    private static async Task WarnOfAccessAsync(WalrusResource walrus, ContainerResource container, PipelineStepContext step)
    {
        if (IsExternal(container, "http") && !await RequiresTokensAsync(container, step).ConfigureAwait(false))
        {
            Warn(step, $"The gateway of '{container.Name}' is external, and pays for anyone's stores. "
                + "Set Walrus__JwtDecodeSecret to require tokens, or make only the endpoint 's3' external.");
        }

        foreach (WalrusBucketResource bucket in walrus.Buckets.Where(static bucket => bucket is { OwnKey: null, Existing: null }))
        {
            foreach (IResource service in step.Model.Resources.Where(resource => References(resource, bucket)))
            {
                Warn(step, $"'{service.Name}' receives the root key of '{walrus.Name}', which can delete every bucket. "
                    + $"Add .WithOwnKey() to the bucket '{bucket.Name}'.");
            }
        }
    }

    private static void Warn(PipelineStepContext step, string message)
    {
        step.ReportingStep.Log(LogLevel.Warning, message);
        step.Summary.Add("Warning", message);
    }

    private static bool References(IResource service, IResource bucket) => service.Annotations.OfType<ResourceRelationshipAnnotation>()
        .Any(relationship => relationship.Resource == bucket && relationship.Type == "Reference");

    /// <summary>
    /// Returns whether a volume is persistent. Compose keeps every named volume. On Kubernetes, the volume must be bound by name to a
    /// persistent volume resource.
    /// </summary>
    private static bool IsPersistent(ContainerResource container, ContainerMountAnnotation volume, DistributedApplicationModel model)
    {
        IResource? target = container.GetComputeEnvironment() ?? model.Resources.OfType<IComputeEnvironmentResource>().FirstOrDefault();
        bool isBound = container.Annotations.OfType<VolumeMountBindingAnnotation>().Any(binding => binding.VolumeName == volume.Source);
        return target?.GetType().Name == "DockerComposeEnvironmentResource"
            || (isBound && model.Resources.Any(resource => resource.Name == volume.Source));
    }

    private static async Task<bool> RequiresTokensAsync(ContainerResource container, PipelineStepContext step)
    {
        IExecutionConfigurationResult configuration = await ExecutionConfigurationBuilder.Create(container)
            .WithEnvironmentVariablesConfig()
            .BuildAsync(step.ExecutionContext, step.Logger, step.CancellationToken).ConfigureAwait(false);
        return configuration.EnvironmentVariables.Any(static variable => variable.Key == "Walrus__JwtDecodeSecret");
    }

    private static ContainerMountAnnotation[] ListDataMounts(ContainerResource container) =>
        [.. container.Annotations.OfType<ContainerMountAnnotation>().Where(static mount => mount.Target == DataFolder)];
}
