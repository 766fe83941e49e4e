using Walrus.Client.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;

namespace Walrus.Hosting.Process;

/// <summary>The steps of a start that apply only in the image. Elsewhere, they do nothing.</summary>
internal static class ContainerStart
{
    /// <summary>
    /// Warns of folders that do not last, and prepares the data folder for the commands that run in the container. A failure does not stop
    /// the server, because one with a full disk can still serve reads.
    /// </summary>
    public static void Settle(ServerOptions options, TextWriter error)
    {
        if (ContainerFolders.OfProcess is not { } folders)
            return;
        if (folders.DescribeRisk(options) is { } risk)
            error.WriteLine($"Warning: {risk}");
        if (options.DataFolder is not { } data)
            return;
        try
        {
            ImageContainer.ProvideTemporaryFolder(Path.GetFullPath(data), creates: true);
            if (options.Served is null && (options.Roles & (ServerRoles.Gateway | ServerRoles.S3)) != 0)
                new Listeners(options).SaveAddresses(new ServedFolder(data));
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            error.WriteLine($"Warning: `walrus` may not work in this container, because {data} cannot be written: {ex.Message}");
        }
    }

    /// <summary>Returns the banner's advice if an address is a guess, because a server cannot see how its ports are published.</summary>
    public static string? DescribePorts(ServerOptions options)
    {
        (ServerRoles Role, Uri? Url, string Option)[] listeners =
            [(ServerRoles.S3, options.S3Url, "--s3-url"), (ServerRoles.Dashboard, options.DashboardUrl, "--dashboard-url")];
        string[] missing = [.. from each in listeners where options.Roles.HasFlag(each.Role) && each.Url is null select each.Option];
        return ImageContainer.IsRunning && missing.Length > 0
            ? $"those of the container; if clients use other addresses, name them with {string.Join(" and ", missing)}"
            : null;
    }
}
