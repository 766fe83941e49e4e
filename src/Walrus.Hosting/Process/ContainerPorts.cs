using Walrus.Client.Files;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Process;

/// <summary>A server in a container cannot know under which addresses its ports are published.</summary>
internal static class ContainerPorts
{
    /// <summary>Returns the banner's advice if the server runs in the image and has had to guess an address, or else null.</summary>
    public static string? Describe(ServerOptions options)
    {
        (ServerRoles Role, Uri? Url, string Option)[] listeners =
            [(ServerRoles.S3, options.S3Url, "--s3-url"), (ServerRoles.Dashboard, options.DashboardUrl, "--dashboard-url")];
        string[] missing = [.. from each in listeners where options.Roles.HasFlag(each.Role) && each.Url is null select each.Option];
        return ImageContainer.IsRunning && missing.Length > 0
            ? $"those of the container; if clients use other addresses, name them with {string.Join(" and ", missing)}"
            : null;
    }
}
