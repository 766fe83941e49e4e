using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Authorization;
using Walrus.Client.Json;
using Walrus.Dashboard.Http;
using Walrus.Dashboard.Views;

namespace Walrus.Dashboard.Parts;

/// <summary>The base class for components that show as much of the status as the viewer may see.</summary>
public abstract class StatusComponent : ComponentBase
{
    private bool _isOwner;

    /// <summary>The current state of the network.</summary>
    [CascadingParameter]
    public NetworkView View { get; set; } = null!;

    /// <summary>The status, or null until the cluster has been queried. Folder paths are included only for the server's owner.</summary>
    private protected NetworkStatusBody? Status => _isOwner ? View.Moment.StatusForOwner : View.Moment.Status;

    [Inject]
    private AuthenticationStateProvider Viewer { get; set; } = null!;

    /// <inheritdoc/>
    protected override async Task OnInitializedAsync() =>
        _isOwner = (await Viewer.GetAuthenticationStateAsync()).User.IsInRole(Owners.Role);
}
