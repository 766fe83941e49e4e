using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Http;

namespace Walrus.Dashboard.SignIn;

/// <summary>Adds the <c>__Host-</c> prefix to cookies under TLS, so that no other host can set them, even in the same domain.</summary>
internal sealed class HostCookies(bool alwaysUsesTls) : ICookieManager
{
    public const string Prefix = "__Host-";

    private readonly ChunkingCookieManager _cookies = new();

    public string? GetRequestCookie(HttpContext context, string key) => _cookies.GetRequestCookie(context, NameOf(context, key));

    public void AppendResponseCookie(HttpContext context, string key, string? value, CookieOptions options) =>
        _cookies.AppendResponseCookie(context, NameOf(context, key), value, OptionsOf(context, options));

    public void DeleteCookie(HttpContext context, string key, CookieOptions options) =>
        _cookies.DeleteCookie(context, NameOf(context, key), OptionsOf(context, options));

    private bool UsesTls(HttpContext context) => alwaysUsesTls || context.Request.IsHttps;

    private string NameOf(HttpContext context, string key) => UsesTls(context) ? Prefix + key : key;

    private CookieOptions OptionsOf(HttpContext context, CookieOptions options) =>
        UsesTls(context) ? new CookieOptions(options) { Path = "/", Secure = true } : options;
}
