using Microsoft.Extensions.DependencyInjection;
using Walrus.Hosting.Dashboard;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Tls;
using Walrus.Runtime.Operations.Notifying;

namespace Walrus.Hosting.Process;

internal static class IncidentMessages
{
    /// <summary>Adds the job that sends messages about incidents, if the server has a URL for them.</summary>
    public static void AddIncidentMessages(this IServiceCollection services, ServerOptions options)
    {
        if (options.NotifyUrl is { } url)
            Notifier.Register(services, process => new NotifySettings(url, options.IsCluster, () => FindLink(options, process)));
    }

    /// <summary>Returns the dashboard's list of incidents, or else the gateway's.</summary>
    private static Uri? FindLink(ServerOptions options, IServiceProvider process)
    {
        if ((options.DashboardUrl ?? process.GetService<DashboardHost>()?.Url) is { } dashboard)
            return Append(dashboard, "incidents");
        if (!options.Roles.HasFlag(ServerRoles.Gateway))
            return null;
        ListenerTls? tls = options.HasPrivateGateway ? null : process.GetService<ListenerTls>();
        Uri gateway = options.DashboardOptions.Gateway ?? Listeners.UrlOf(options.Bind, options.GatewayPort, tls);
        return Append(gateway, "v1/network/history");
    }

    // A user name and a password in the URL stay out of the link.
    private static Uri Append(Uri root, string path) => new($"{root.Scheme}://{root.Authority}{root.AbsolutePath.TrimEnd('/')}/{path}");
}
