using System.CommandLine;
using Walrus.Cli.Configuration;

namespace Walrus.Cli.Options;

/// <summary>The gateway that a command talks to.</summary>
internal static class NetworkOptions
{
    public const string DefaultUrl = "http://127.0.0.1:31415";
    public const string UrlVariable = "WALRUS_URL";

    /// <summary>The expected format of an address.</summary>
    public const string UrlForm = "a URL that begins with http:// or https://";

    /// <summary>The gateway's address.</summary>
    public static Option<string> Url() => Url($"URL of the gateway; {UrlVariable} or {DefaultUrl} if not given.");

    /// <summary>The gateway's address, for a command that can do without one.</summary>
    public static Option<string> OptionalUrl(string description) => Url($"{description}; {UrlVariable} if not given.");

    /// <summary>The address given, or that of the environment or of the configuration, or the usual one.</summary>
    /// <exception cref="CommandFailedException">The environment or the configuration names something else than an address.</exception>
    public static Uri Gateway(this ParseResult parsed, Option<string> url) => parsed.FindGateway(url) ?? new Uri(DefaultUrl);

    /// <summary>The address given, or that of the environment or of the configuration, or null.</summary>
    /// <exception cref="CommandFailedException">The environment or the configuration names something else than an address.</exception>
    public static Uri? FindGateway(this ParseResult parsed, Option<string> url)
    {
        Uri? configured = parsed.Configuration()?.Gateway;
        if ((parsed.GetValue(url) ?? Environment.GetEnvironmentVariable(UrlVariable)) is not { } text)
            return configured;
        return Find(text)
            ?? throw new CommandFailedException(
                $"Invalid value '{text}' for {UrlVariable}: expected {UrlForm}.", "Correct it, or use --url.");
    }

    /// <summary>The address that a text is, or null.</summary>
    public static Uri? Find(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? uri) && (uri.Scheme == Uri.UriSchemeHttp || uri.Scheme == Uri.UriSchemeHttps)
            ? uri
            : null;

    private static Option<string> Url(string description) =>
        new Option<string>("--url", "--rpc-url") { Description = description, HelpName = "URL" }
            .Accept(static text => Find(text) is not null, UrlForm);
}
