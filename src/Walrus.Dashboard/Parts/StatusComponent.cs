using System.Security.Claims;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Authorization;
using Walrus.Client.Json;
using Walrus.Dashboard.Http;
using Walrus.Dashboard.SignIn;
using Walrus.Dashboard.Views;

namespace Walrus.Dashboard.Parts;

/// <summary>The base class for components that show as much of the status as the viewer may see.</summary>
public abstract class StatusComponent : ComponentBase
{
    private bool _isOwner, _isSignedIn;

    /// <summary>The current state of the network.</summary>
    [CascadingParameter]
    public NetworkView View { get; set; } = null!;

    /// <summary>
    /// The status, or null until the cluster has been queried. The server's owner sees all of it. A viewer who has signed in sees the
    /// folders and devices of the disks, so that the right one is replaced.
    /// </summary>
    private protected NetworkStatusBody? Status => _isOwner ? View.Moment.StatusForOwner
        : _isSignedIn ? View.Moment.StatusForOwner?.WithoutReasons(keepsDisks: true)
        : View.Moment.Status;

    /// <summary>The incidents. Their reasons are included only for the server's owner.</summary>
    private protected IncidentBody[] Incidents => _isOwner ? View.Moment.IncidentsForOwner : View.Moment.Incidents;

    [CascadingParameter]
    private Task<AuthenticationState> Viewer { get; set; } = null!;

    /// <summary>Also runs when the page has reconnected as another viewer.</summary>
    public override async Task SetParametersAsync(ParameterView parameters)
    {
        parameters.SetParameterProperties(this);
        ClaimsPrincipal user = (await Viewer).User;
        (_isOwner, _isSignedIn) = (user.IsInRole(Owners.Role), SignInGate.HasSession(user));
        await base.SetParametersAsync(ParameterView.Empty);
    }
}
