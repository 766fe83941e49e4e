using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Walrus.Client.Health;
using Walrus.Client.Http;
using Walrus.Client.Text;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Dashboard.SignIn;

/// <summary>Signs viewers in through an OpenID Connect provider, using ASP.NET Core's handler and the code flow with PKCE.</summary>
internal sealed partial class OpenIdProvider(
    OpenIdSignIn options, IOptionsMonitor<OpenIdConnectOptions> handlers, ILogger<OpenIdProvider> logger) : IJob
{
    private const string Scheme = OpenIdConnectDefaults.AuthenticationScheme;

    // These are keys in HttpContext.Items.
    private const string AccessToken = "walrus.access-token", HasPushed = "walrus.has-pushed";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public JobOptions Options { get; } =
        new("sign_in_provider") { Problem = Problems.SignInProviderUnreachable, StartsAtOnce = true, MaxBackoffPeriods = 1 };

    public TimeSpan Period => Timeout;

    public static void AddTo(AuthenticationBuilder authentication, IServiceProvider process, OpenIdSignIn options)
    {
        IServiceCollection services = authentication.AddOpenIdConnect().Services;
        services.AddOptions<OpenIdConnectOptions>(Scheme).Configure<SessionKeys>((handler, keys) => Configure(handler, keys, options));
        services.AddSingleton(viewer => ActivatorUtilities.CreateInstance<OpenIdProvider>(viewer, options));
        services.AddSingleton<IHostedService>(viewer => process.CreateRunner(viewer.GetRequiredService<OpenIdProvider>()));
    }

    public static OpenIdProvider Of(HttpContext http) => http.RequestServices.GetRequiredService<OpenIdProvider>();

    /// <summary>Redirects the browser to the provider, which then redirects it back to <paramref name="target"/>.</summary>
    public async Task ChallengeAsync(HttpContext http, string target)
    {
        try
        {
            await RedirectAsync(http, target);
        }
        catch (Exception ex) when (!http.RequestAborted.IsCancellationRequested)
        {
            Fail(http, ex, target);
        }
    }

    /// <summary>Fetches the provider's configuration at startup, so that a wrong URL is reported before the first sign-in.</summary>
    public async Task<StepResult> StepAsync(CancellationToken cancellationToken) => await DiscoverAsync(cancellationToken) is { } reason
        ? StepResult.FailedIf($"The OpenID provider {options.Authority} cannot be used: {reason} Check --oidc-authority.")
        : StepResult.Finished;

    private static void Configure(OpenIdConnectOptions handler, SessionKeys keys, OpenIdSignIn options)
    {
        handler.Authority = options.Authority.AbsoluteUri;
        (handler.ClientId, handler.ClientSecret) = (options.ClientId, options.ClientSecret);
        handler.RequireHttpsMetadata = !options.Authority.IsLoopback;
        handler.BackchannelTimeout = Timeout;
        handler.BackchannelHttpHandler = new BasicAuthenticationFallback(options) { InnerHandler = HttpHandlers.Create() };
        handler.DataProtectionProvider = keys.Provider;

        // Return the code in the query string. The default mode is a cross-site POST, whose cookies browsers send only over HTTPS.
        (handler.ResponseType, handler.ResponseMode) = (OpenIdConnectResponseType.Code, OpenIdConnectResponseMode.Query);
        foreach (CookieBuilder cookie in (CookieBuilder[])[handler.CorrelationCookie, handler.NonceCookie])
        {
            SignInGate.Restrict(cookie, options);
            if (cookie.SecurePolicy == CookieSecurePolicy.Always)
                (cookie.Name, cookie.Path) = (HostCookies.Prefix + cookie.Name, "/");
        }

        // Disable the provider's sign-out callbacks. Dashboard sessions are independent of the provider's sessions, so a link to these
        // paths must not sign a viewer out.
        handler.RemoteSignOutPath = handler.SignedOutCallbackPath = PathString.Empty;

        handler.Scope.Clear();
        foreach (string scope in options.Scopes.Prepend(OpenIdConnectScope.OpenId).Distinct())
            handler.Scope.Add(scope);
        handler.MapInboundClaims = false;
        handler.ClaimActions.Clear();
        foreach (string claim in options.Allowed.Select(static rule => rule.Claim).Append("email_verified").Distinct())
            handler.ClaimActions.MapJsonKey(claim, claim);

        handler.Events.OnRedirectToIdentityProvider = static redirect => Of(redirect.HttpContext).UsePublicUrl(redirect);
        handler.Events.OnPushAuthorization = PushOnce;
        handler.Events.OnTokenValidated = KeepAccessToken;
        handler.Events.OnTicketReceived = static ticket => Of(ticket.HttpContext).AdmitAsync(ticket);
        handler.Events.OnRemoteFailure = static failed =>
        {
            Of(failed.HttpContext).Fail(failed.HttpContext, failed.Failure!, failed.Properties?.RedirectUri);
            failed.HandleResponse();
            return Task.CompletedTask;
        };
    }

    /// <summary>
    /// Redirects to the provider, and retries without a pushed authorization request if that fails. Some providers advertise these requests
    /// but reject them for most clients.
    /// </summary>
    private async Task RedirectAsync(HttpContext http, string target)
    {
        try
        {
            await SendAsync();
        }
        catch (Exception ex) when (http.Items.ContainsKey(HasPushed) && !http.RequestAborted.IsCancellationRequested)
        {
            Log.PushRefused(logger, Describe(ex));
            http.Response.Headers.SetCookie = default;
            await SendAsync();
        }

        Task SendAsync() => http.ChallengeAsync(Scheme, new AuthenticationProperties { RedirectUri = target, IsPersistent = true });
    }

    private static Task PushOnce(PushedAuthorizationContext push)
    {
        if (!push.HttpContext.Items.TryAdd(HasPushed, true))
            push.SkipPush();
        return Task.CompletedTask;
    }

    private static Task KeepAccessToken(TokenValidatedContext tokens)
    {
        tokens.HttpContext.Items[AccessToken] = tokens.TokenEndpointResponse?.AccessToken;
        return Task.CompletedTask;
    }

    private Task UsePublicUrl(RedirectContext redirect)
    {
        if (options.PublicUrl is { } url)
            redirect.ProtocolMessage.RedirectUri = $"{url.GetLeftPart(UriPartial.Path).TrimEnd('/')}{redirect.Options.CallbackPath}";
        return Task.CompletedTask;
    }

    private async Task AdmitAsync(TicketReceivedContext ticket)
    {
        HttpContext http = ticket.HttpContext;
        try
        {
            var user = (ClaimsIdentity)ticket.Principal!.Identity!;
            await UserInfo.AddClaimsAsync(handlers.Get(Scheme), user, $"{http.Items[AccessToken]}", http.RequestAborted);
            Admit(ticket);
        }
        catch (Exception ex) when (!http.RequestAborted.IsCancellationRequested)
        {
            Fail(http, ex, ticket.ReturnUri);
            ticket.HandleResponse();
        }
    }

    private void Admit(TicketReceivedContext ticket)
    {
        ClaimsPrincipal user = ticket.Principal!;
        if (options.Admits(user))
        {
            ticket.Principal = SignInGate.CreateSession();
            return;
        }

        string claims = string.Join(", ", user.Claims.Select(static claim => claim.Type).Distinct());
        Log.Refused(logger, $"{user.FindFirstValue("sub")}".Visible(), claims.Visible());
        SignInGate.ShowPage(ticket.HttpContext, ticket.ReturnUri, SignInError.NotAllowed);
        ticket.HandleResponse();
    }

    private void Fail(HttpContext http, Exception failure, string? target)
    {
        Log.Failed(logger, Describe(failure));
        SignInGate.ShowPage(http, target, SignInError.Failed);
    }

    private async Task<string?> DiscoverAsync(CancellationToken cancellationToken)
    {
        try
        {
            OpenIdConnectConfiguration found = await handlers.Get(Scheme).ConfigurationManager!.GetConfigurationAsync(cancellationToken);
            return string.IsNullOrEmpty(found.AuthorizationEndpoint) ? "its configuration has no authorization endpoint." : null;
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested)
        {
            return $"{Describe(ex).TrimEnd('.')}.";
        }
    }

    /// <summary>Describes the root cause, because the libraries wrap connection failures in their own exceptions.</summary>
    private static string Describe(Exception failure) => failure is HttpRequestException || failure.InnerException is null
        ? ConnectionFailure.Describe(failure).Visible()
        : Describe(failure.InnerException);

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "Sign-in refused: no claim of user {User} matches --oidc-allow. The provider sent {Claims}.")]
        public static partial void Refused(ILogger logger, string user, string claims);

        [LoggerMessage(2, LogLevel.Warning, "Sign-in failed: {Reason}")]
        public static partial void Failed(ILogger logger, string reason);

        [LoggerMessage(3, LogLevel.Information, "The provider refused a pushed authorization request; the browser carries it: {Reason}")]
        public static partial void PushRefused(ILogger logger, string reason);
    }
}
