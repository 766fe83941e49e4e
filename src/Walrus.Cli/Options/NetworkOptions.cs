using System.CommandLine;
using Walrus.Cli.Configuration;

namespace Walrus.Cli.Options;

/// <summary>The options that select the gateway for a command.</summary>
internal static class NetworkOptions
{
    public const string DefaultUrl = "http://127.0.0.1:31415";
    public const string UrlVariable = "WALRUS_URL";

    /// <summary>The description of a valid URL in error messages.</summary>
    public const string UrlForm = "a URL that begins with http:// or https://";

    /// <summary>Creates the option for the gateway's URL.</summary>
    public static Option<string> Url() => Url($"URL of the gateway; {UrlVariable} or {DefaultUrl} if not given.");

    /// <summary>Creates the option for the gateway's URL, for a command that can also run without a gateway.</summary>
    public static Option<string> OptionalUrl(string description) => Url($"{description}; {UrlVariable} if not given.");

    /// <summary>Returns the gateway's URL from the option, the environment or the configuration, or else the default URL.</summary>
    /// <exception cref="CommandFailedException">The environment or the configuration contains an invalid URL.</exception>
    public static Uri Gateway(this ParseResult parsed, Option<string> url) => parsed.FindGateway(url) ?? new Uri(DefaultUrl);

    /// <summary>Returns the gateway's URL from the option, the environment or the configuration, or else null.</summary>
    /// <exception cref="CommandFailedException">The environment or the configuration contains an invalid URL.</exception>
    public static Uri? FindGateway(this ParseResult parsed, Option<string> url)
    {
        Uri? configured = parsed.Configuration()?.Gateway;
        if ((parsed.GetValue(url) ?? Environment.GetEnvironmentVariable(UrlVariable)) is not { } text)
            return configured;
        return Find(text)
            ?? throw new CommandFailedException(
                $"Invalid value '{text}' for {UrlVariable}: expected {UrlForm}.", "Correct it, or use --url.");
    }

    /// <summary>Parses an HTTP or HTTPS URL, or returns null if the string is not one.</summary>
    public static Uri? Find(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? uri) && (uri.Scheme == Uri.UriSchemeHttp || uri.Scheme == Uri.UriSchemeHttps)
            ? uri
            : null;

    private static Option<string> Url(string description) =>
        new Option<string>("--url", "--rpc-url") { Description = description, HelpName = "URL" }
            .Accept(static text => Find(text) is not null, UrlForm);
}
