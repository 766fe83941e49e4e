using System.Collections.Concurrent;
using System.Security.Claims;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Dashboard.Buckets;
using Walrus.ServiceDefaults;

namespace Walrus.Dashboard.SignIn;

/// <summary>Requires viewers to sign in. Only the sign-in page, its assets and the health probes allow anonymous access.</summary>
internal sealed class SignInGate(SignInOptions options, bool guardsMetrics)
{
    private const string Cookies = CookieAuthenticationDefaults.AuthenticationScheme;
    private const string SessionClaim = "session";

    private static readonly TimeSpan SessionLength = TimeSpan.FromHours(12);

    private readonly PathString[] _probes = guardsMetrics
        ? [DefaultEndpoints.Health, DefaultEndpoints.Alive]
        : [DefaultEndpoints.Health, DefaultEndpoints.Alive, DefaultEndpoints.Metrics];

    // Signed-out sessions are remembered until their cookies expire, because other tabs may briefly still send the cookie.
    private readonly ConcurrentDictionary<string, DateTimeOffset> _revoked = new();

    private event Action<string>? SignedOut;

    public static void AddTo(IServiceCollection services, IServiceProvider process, SignInOptions options, bool guardsMetrics = false)
    {
        services.AddSingleton(new SignInGate(options, guardsMetrics));
        services.AddSingleton(_ => new SessionKeys(options));
        AuthenticationBuilder authentication = services.AddAuthentication(Cookies).AddCookie();
        services.AddOptions<CookieAuthenticationOptions>(Cookies).Configure<SessionKeys>((session, keys) =>
        {
            session.DataProtectionProvider = keys.Provider;
            session.Cookie.Name = keys.CookieName;
            session.CookieManager = new HostCookies(alwaysUsesTls: options.PublicUrl?.Scheme == Uri.UriSchemeHttps);
            (session.ExpireTimeSpan, session.SlidingExpiration) = (SessionLength, false);
            Restrict(session.Cookie, options);
        });
        if (options is OpenIdSignIn openId)
            OpenIdProvider.AddTo(authentication, process, openId);
    }

    /// <summary>Stops a cookie from being sent in cross-site requests, and over plain HTTP if viewers use TLS.</summary>
    public static void Restrict(CookieBuilder cookie, SignInOptions options)
    {
        cookie.SameSite = SameSiteMode.Lax;
        bool usesTls = options.PublicUrl?.Scheme == Uri.UriSchemeHttps;
        cookie.SecurePolicy = usesTls ? CookieSecurePolicy.Always : CookieSecurePolicy.SameAsRequest;
    }

    /// <summary>Creates a session. It contains none of the provider's claims, which could be too large for a cookie.</summary>
    public static ClaimsPrincipal CreateSession() =>
        new(new ClaimsIdentity([new(SessionClaim, RandomNumberGenerator.GetHexString(32))], Cookies));

    /// <summary>Returns whether a viewer has signed in. The gate lets no request with an ended session reach a page.</summary>
    public static bool HasSession(ClaimsPrincipal viewer) => viewer.HasClaim(static claim => claim.Type == SessionClaim);

    /// <summary>Redirects the browser to the sign-in page.</summary>
    public static void ShowPage(HttpContext http, string? target, SignInError? error = null)
    {
        QueryBuilder query = [];
        if (target is not null)
            query.Add("to", target);
        if (error is not null)
            query.Add("error", $"{error}");
        http.Response.Redirect($"{http.Request.PathBase}/sign-in{query}");
    }

    /// <summary>Adds the gate and its routes. Call it after routing.</summary>
    public void Use(WebApplication app)
    {
        app.UseAuthentication();
        app.Use(GuardAsync);
        RouteGroupBuilder open = app.MapGroup("").AllowAnonymous();
        open.MapGet("/sign-in", RenderPageAsync);
        open.MapPost("/sign-out", SignOutAsync);
        if (options is TokenSignIn token)
        {
            open.MapPost("/sign-in", http => CheckTokenAsync(http, token));
            open.MapPost("/sign-in/key", CheckRootKeyAsync);
        }
        else
        {
            open.MapGet("/sign-in/openid", http => OpenIdProvider.Of(http).ChallengeAsync(http, TargetOf(http)));
        }
    }

    private async Task GuardAsync(HttpContext http, RequestDelegate next)
    {
        if (!IsFromOwnOrigin(http.Request))
        {
            await RefuseAsync(http, StatusCodes.Status403Forbidden, "Other origins are refused. Behind a proxy, set --dashboard-url.");
        }
        else if (_probes.Contains(http.Request.Path) || http.GetEndpoint()?.Metadata.GetMetadata<IAllowAnonymous>() is not null)
        {
            await next(http);
        }
        else if (await FindSessionAsync(http) is { } session)
        {
            await ServeAsync(http, next, session);
        }
        else if (AsksForPage(http.Request))
        {
            ShowPage(http, http.Request.GetEncodedPathAndQuery());
        }
        else
        {
            await RefuseAsync(http, StatusCodes.Status401Unauthorized, "Sign in first.");
        }
    }

    private static bool AsksForPage(HttpRequest request) =>
        HttpMethods.IsGet(request.Method) && request.Headers.Accept.ToString().Contains("text/html", StringComparison.Ordinal);

    private async Task<Session?> FindSessionAsync(HttpContext http) =>
        await http.AuthenticateAsync() is { Principal: { } viewer, Properties.ExpiresUtc: { } end }
        && viewer.FindFirstValue(SessionClaim) is { } id && !_revoked.ContainsKey(id)
            ? new Session(id, end)
            : null;

    /// <summary>Runs a request and aborts it if its session ends, because a live connection is a single long request.</summary>
    private async Task ServeAsync(HttpContext http, RequestDelegate next, Session session)
    {
        TimeSpan left = session.End - TimeProvider.System.GetUtcNow();
        using CancellationTokenSource expiry = new(TimeSpan.FromTicks(Math.Clamp(left.Ticks, 0, SessionLength.Ticks)));
        TaskCompletionSource signedOut = new(TaskCreationOptions.RunContinuationsAsynchronously);
        SignedOut += Notice;
        try
        {
            Task serving = next(http);
            if (await Task.WhenAny(serving, signedOut.Task.WaitAsync(expiry.Token)) != serving)
                http.Abort();
            await serving;
        }
        finally
        {
            SignedOut -= Notice;
        }

        void Notice(string ended)
        {
            if (ended == session.Id)
                signedOut.TrySetResult();
        }
    }

    /// <summary>
    /// Returns whether a request comes from the dashboard's own origin. The cookie alone is not enough, because browsers also send it from
    /// user content on other ports, and WebSockets ignore the same-origin policy.
    /// </summary>
    private bool IsFromOwnOrigin(HttpRequest request)
    {
        string? proxy = options.PublicUrl?.GetLeftPart(UriPartial.Authority);
        string?[] own = ["", $"{request.Scheme}://{request.Host}", $"https://{request.Host}", proxy];
        return own.Contains(request.Headers.Origin.ToString(), StringComparer.OrdinalIgnoreCase);
    }

    private Task RenderPageAsync(HttpContext http)
    {
        http.Response.Headers.CacheControl = "no-store";
        string? error = Enum.TryParse(http.Request.Query["error"], out SignInError known) ? Explain(known) : null;
        var page = new { Target = TargetOf(http), Provider = (options as OpenIdSignIn)?.Authority.Authority, Error = error };
        return new RazorComponentResult<SignInPage>(page).ExecuteAsync(http);
    }

    private static async Task CheckTokenAsync(HttpContext http, TokenSignIn token)
    {
        if (!token.Accepts(await ReadFieldAsync(http.Request, "token")))
        {
            ShowPage(http, TargetOf(http), SignInError.WrongToken);
            return;
        }

        await http.SignInAsync(CreateSession(), new AuthenticationProperties { IsPersistent = true });
        http.Response.Redirect(TargetOf(http));
    }

    /// <summary>
    /// Signs in to both the dashboard and S3. The S3 session must not be in a cookie, so a page hands it to the browser's storage.
    /// </summary>
    private static async Task CheckRootKeyAsync(HttpContext http)
    {
        (string accessKey, string secretKey) = (await ReadFieldAsync(http.Request, "access"), await ReadFieldAsync(http.Request, "secret"));
        if (http.RequestServices.GetRequiredService<S3SignIns>().SignInAsRoot(accessKey, secretKey) is not { } s3Session)
        {
            ShowPage(http, TargetOf(http), SignInError.WrongKey);
            return;
        }

        await http.SignInAsync(CreateSession(), new AuthenticationProperties { IsPersistent = true });
        http.Response.Headers.CacheControl = "no-store";
        await new RazorComponentResult<SignInPage>(new { Target = TargetOf(http), S3Session = s3Session }).ExecuteAsync(http);
    }

    private static async Task<string> ReadFieldAsync(HttpRequest request, string name)
    {
        try
        {
            return request.HasFormContentType ? (await request.ReadFormAsync())[name].ToString().Trim() : "";
        }
        catch (Exception ex) when (ex is InvalidDataException or IOException)
        {
            return "";
        }
    }

    private async Task SignOutAsync(HttpContext http)
    {
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        foreach (KeyValuePair<string, DateTimeOffset> expired in _revoked.Where(ended => ended.Value < now))
            _revoked.TryRemove(expired);
        if (await FindSessionAsync(http) is { } session)
        {
            _revoked[session.Id] = session.End;
            SignedOut?.Invoke(session.Id);
        }

        http.RequestServices.GetRequiredService<S3SignIns>().Clients.Remove(await ReadFieldAsync(http.Request, "s3"));
        await http.SignOutAsync(Cookies);
        ShowPage(http, target: null);
    }

    /// <summary>Returns the page to show after signing in. It is always a local URL.</summary>
    private static string TargetOf(HttpContext http)
    {
        string target = http.Request.Query["to"].ToString();
        bool isLocal = target.StartsWith('/') && RedirectHttpResult.IsLocalUrl(target);
        return isLocal && !target.AsSpan().ContainsAnyExceptInRange('!', '~') ? target : $"{http.Request.PathBase}/";
    }

    private static Task RefuseAsync(HttpContext http, int status, string reason) =>
        Results.Text(reason, statusCode: status).ExecuteAsync(http);

    private static string? Explain(SignInError error) => error switch
    {
        SignInError.WrongToken => "This token is not valid.",
        SignInError.WrongKey =>
            "Only the server's root key signs in here, and only if its secret has 16 characters or more. Otherwise, use the token first.",
        SignInError.NotAllowed => "Your account is not allowed to use this dashboard. Ask its operator.",
        SignInError.Failed => "Signing in failed. Try again; the server's log has the reason.",
        _ => null,
    };

    private sealed record Session(string Id, DateTimeOffset End);
}

/// <summary>The reason why a viewer was sent back to the sign-in page.</summary>
internal enum SignInError
{
    WrongToken,
    NotAllowed,
    Failed,
    WrongKey,
}
