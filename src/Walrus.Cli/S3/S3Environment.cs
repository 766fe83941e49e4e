using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Files;
using Walrus.Client.S3;

namespace Walrus.Cli.S3;

/// <summary>The URL and credentials of an S3 server, which are read from and exported as environment variables.</summary>
internal sealed class S3Environment
{
    public const string EndpointVariable = "AWS_ENDPOINT_URL";
    public const string EndpointForm = $"{NetworkOptions.UrlForm} and has only a host and a port";

    private readonly Uri _endpoint;
    private readonly string _accessKey, _secretKey, _region;

    /// <param name="source">The origin of the variables, for error messages.</param>
    /// <param name="variables">Returns the value of a variable.</param>
    public S3Environment(string source, Func<string, string?> variables)
    {
        _endpoint = FindEndpoint(Read(EndpointVariable)) ?? throw Wrong($"an invalid {EndpointVariable}: expected {EndpointForm}");
        (_accessKey, _secretKey, _region) = (Read("AWS_ACCESS_KEY_ID"), Read("AWS_SECRET_ACCESS_KEY"), Read("AWS_REGION", "us-east-1"));

        string Read(string name, string? fallback = null) => variables(name) switch
        {
            null or "" => fallback ?? throw Wrong($"no {name}"),
            string value => value.Any(char.IsControl) ? throw Wrong($"a control character in {name}") : value,
        };

        CommandFailedException Wrong(string fault) => new($"{source} has {fault}.", S3Locator.Choices);
    }

    /// <summary>
    /// The S3 address of a <c>walrus serve</c> server on this machine. The command connects here because the host name in
    /// <c>AWS_ENDPOINT_URL</c> may not resolve locally.
    /// </summary>
    private Uri? LocalEndpoint { get; init; }

    /// <summary>The file of the server's self-signed certificate.</summary>
    private string? SelfSigned { get; init; }

    /// <summary>Lists what the user of a container must know to use the variables outside it.</summary>
    public IEnumerable<string> ListNotesForHost()
    {
        if (LocalEndpoint?.Port == _endpoint.Port && _endpoint.IsLoopback)
            yield return $"Note: {Url} is the address in the container. If you publish another, start the server with --s3-url.";
        if (SelfSigned is not null)
            yield return $"Note: Clients must trust the server's authority. Copy it out of {Path.GetDirectoryName(SelfSigned)}.";
    }

    private string Url => _endpoint.GetLeftPart(UriPartial.Authority);

    // If these are left over from another provider, they would override the exported variables or be sent along with them.
    private string[] Conflicting =>
        ["AWS_ENDPOINT_URL_S3", "AWS_PROFILE", "AWS_SESSION_TOKEN", .. SelfSigned is null ? [] : new[] { "AWS_CA_BUNDLE" }];

    private (string Name, string Value)[] Variables =>
    [
        (EndpointVariable, Url), ("AWS_ACCESS_KEY_ID", _accessKey), ("AWS_SECRET_ACCESS_KEY", _secretKey),
        ("AWS_REGION", _region), ("AWS_DEFAULT_REGION", _region),

        // These variables configure s5cmd, mc and rclone. The key is not percent-encoded, because mc does not decode it.
        ("S3_ENDPOINT_URL", Url),
        ("MC_HOST_walrus", $"{_endpoint.Scheme}://{_accessKey}:{_secretKey}@{_endpoint.Authority}"),
        ("RCLONE_CONFIG_WALRUS_TYPE", "s3"), ("RCLONE_CONFIG_WALRUS_PROVIDER", "Other"),
        ("RCLONE_CONFIG_WALRUS_ENDPOINT", Url), ("RCLONE_CONFIG_WALRUS_ENV_AUTH", "true"),

        // Older versions of rclone would otherwise request a private ACL, which a public bucket rejects.
        ("RCLONE_CONFIG_WALRUS_ACL", "bucket-owner-full-control"),
        .. TrustedAuthorities,
    ];

    // The Walrus CLI and Go tools read SSL_CERT_FILE, while the AWS CLI and boto3 read REQUESTS_CA_BUNDLE. AWS_CA_BUNDLE is not used,
    // because it breaks older versions of rclone. The files of a container are of no use to the tools, which run outside it.
    private (string, string)[] TrustedAuthorities => field ??=
        _endpoint.Scheme != Uri.UriSchemeHttps || ImageContainer.IsRunning ? []
        : SelfSigned is not null ? Trust(SelfSigned)
        : Environment.GetEnvironmentVariable("SSL_CERT_FILE") is { Length: > 0 } file ? [("REQUESTS_CA_BUNDLE", Path.GetFullPath(file))]
        : [];

    public static Uri? FindEndpoint(string text) =>
        NetworkOptions.Find(text) is { PathAndQuery: "/", UserInfo: "", Fragment: "" } url ? url : null;

    /// <summary>Parses lines of the form <c>NAME=value</c>. Values are taken literally, so they must not be quoted.</summary>
    /// <param name="served">The <c>walrus serve</c> data folder that the text was read from, or null.</param>
    public static S3Environment Parse(string source, string text, ServedFolder? served = null)
    {
        ServedAddresses? addresses = served?.FindAddresses();
        return new S3Environment(source, Find)
        {
            LocalEndpoint = addresses?.S3,
            SelfSigned = addresses?.Certificate == served?.CertificateFile ? addresses?.Certificate : null,
        };

        string? Find(string name) => text.Split('\n')
            .LastOrDefault(line => line.StartsWith($"{name}=", StringComparison.Ordinal))?[(name.Length + 1)..].TrimEnd('\r');
    }

    public S3Client Connect(HttpMessageHandler network, TimeProvider clock) =>
        new(network, LocalEndpoint ?? _endpoint, _accessKey, _secretKey, clock);

    /// <summary>
    /// Exports the variables. The names are fixed and the values are quoted, so a file or gateway cannot inject a shell command.
    /// </summary>
    public IReport Export(bool forPowerShell) => new Report(
        output =>
        {
            output.WriteLine(forPowerShell
                ? string.Join("; ", Conflicting.Select(static name => $"$env:{name} = $null"))
                : $"unset {string.Join(' ', Conflicting)};");
            foreach ((string name, string value) in Variables)
                output.WriteLine(forPowerShell ? $"$env:{name} = {QuoteForPowerShell(value)}" : $"export {name}={Quote(value)};");
        },
        json =>
            Variables.Aggregate(new FieldReport(), static (fields, variable) => fields.Add(variable.Name, variable.Value)).WriteJson(json));

    /// <summary>Quotes a string as one literal word for a POSIX shell.</summary>
    public static string Quote(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private static (string, string)[] Trust(string certificate)
    {
        string own = Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify);
        string bundle = TrustBundle.Write(certificate, Path.GetFullPath(Path.Combine(own, "walrus")), Environment.GetEnvironmentVariable);
        return [("SSL_CERT_FILE", bundle), ("REQUESTS_CA_BUNDLE", bundle)];
    }

    // Quotes a string for PowerShell and escapes all non-ASCII characters. PowerShell ends a string at typographic quotes, and may decode
    // the output in another code page.
    private static string QuoteForPowerShell(string text) =>
        $"'{string.Concat(text.Select(EscapeForPowerShell))}'";

    private static string EscapeForPowerShell(char letter) =>
        letter == '\'' ? "''" : char.IsAscii(letter) ? $"{letter}" : $"' + [char]0x{(int)letter:x4} + '";
}
