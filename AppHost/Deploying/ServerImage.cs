using System.Globalization;
using System.Reflection;

namespace Walrus.AppHost.Deploying;

/// <summary>
/// Uses the .NET SDK to build and push an image of the server that was built with this AppHost. No container engine is needed.
/// The server's project adds the command and precompiles both, as it does for <c>dotnet publish</c>.
/// </summary>
internal static class ServerImage
{
    /// <summary>
    /// Pushes the image and returns its name. Each push uses a new tag, because Kubernetes does not pull the same tag again.
    /// </summary>
    public static async Task<string> PushAsync(KubernetesSettings settings, CancellationToken cancellationToken)
    {
        Assembly appHost = typeof(ServerImage).Assembly;
        string time = TimeProvider.System.GetUtcNow().ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture);
        string tag = $"{appHost.GetName().Version!.ToString(3)}-{time}";
        string name = $"{settings.Registry}/walrus-server";
        string[] hostAndPath = name.Split('/', 2);
        string[] baseImage = settings.BaseImage is null ? [] : [$"-p:ContainerBaseImage={settings.BaseImage}"];
        DirectoryInfo files = Directory.CreateTempSubdirectory("walrus-image-");
        try
        {
            await new ExternalTool("dotnet", [], cancellationToken).RunAsync(
                $"Cannot push the image to {settings.Registry}. Check that you are logged in, and that the base image can be pulled.",
                [
                    "publish", new Projects.Walrus_Server().ProjectPath, "-t:PublishContainer",
                    "--no-build", "--disable-build-servers", "--nologo", "-m:1", "-v:quiet", "-clp:ErrorsOnly",
                    "--configuration", appHost.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration,
                    "--output", files.FullName,
                    $"-p:ContainerRegistry={hostAndPath[0]}", $"-p:ContainerRepository={hostAndPath[1]}", $"-p:ContainerImageTag={tag}",
                    $"-p:ContainerRuntimeIdentifier=linux-{settings.Architecture}", .. baseImage,
                ]);
            return $"{name}:{tag}";
        }
        finally
        {
            files.Delete(recursive: true);
        }
    }
}
