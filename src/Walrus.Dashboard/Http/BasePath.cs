using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Walrus.Dashboard.Http;

/// <summary>Serves the pages under a base path, whether a proxy forwards that path or strips it.</summary>
internal static class BasePath
{
    public static void UseBasePath(this IApplicationBuilder app, DashboardOptions options)
    {
        if (options.BasePath == "/")
            return;
        PathString folder = options.BasePath.TrimEnd('/');
        app.Use((http, next) =>
        {
            if (http.Request.Path == folder)
            {
                http.Response.Redirect(options.BasePath);
                return Task.CompletedTask;
            }

            if (http.Request.Path.StartsWithSegments(folder, out PathString rest))
                http.Request.Path = rest;
            http.Request.PathBase = folder;
            return next(http);
        });
    }
}
