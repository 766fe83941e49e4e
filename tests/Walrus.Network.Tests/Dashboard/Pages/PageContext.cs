using Bunit;
using Bunit.TestDoubles;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Dashboard;
using Walrus.Dashboard.Http;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;

namespace Walrus.Network.Tests.Dashboard.Pages;

/// <summary>Renders the pages of a live network as a viewer would see them.</summary>
public abstract class PageContext : BunitContext
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    protected PageContext(LiveNetwork live, bool isDevelopment = false)
    {
        Live = live;
        JSInterop.Mode = JSRuntimeMode.Loose;
        Services.AddParts(live.Network.Services(0), new DashboardOptions(GatewayPort: 31415) { IsDevelopment = isDevelopment });
        BunitAuthorizationContext viewer = this.AddAuthorization();
        if (isDevelopment)
            viewer.SetAuthorized("developer").SetRoles(Owners.Role);
    }

    protected LiveNetwork Live { get; }

    /// <summary>Returns the current view of the network.</summary>
    protected async Task<NetworkView> LookAsync() => await Services.GetRequiredService<NetworkWatch>().LookAsync().WaitAsync(Limit);

    /// <summary>Renders a page, and optionally waits for an element to appear.</summary>
    protected async Task<IRenderedComponent<TPage>> ShowAsync<TPage>(
        Action<ComponentParameterCollectionBuilder<TPage>>? parameters = null, string? until = null)
        where TPage : IComponent
    {
        NetworkView view = await LookAsync();
        IRenderedComponent<TPage> page = Render<TPage>(builder =>
        {
            builder.AddCascadingValue(view);
            parameters?.Invoke(builder);
        });
        if (until is not null)
            await page.WaitForElementAsync(until, Limit);
        return page;
    }
}
