using System.CommandLine;
using System.Text;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Files;
using Walrus.Client.Http;
using Walrus.Client.S3;

namespace Walrus.Cli.S3;

/// <summary>
/// The options that select an S3 server. Environment variables never select it, because <c>AWS_ENDPOINT_URL</c> may point to another
/// provider.
/// </summary>
internal sealed class S3Locator
{
    public const string Choices =
        "Name the server's data folder with --data, a development gateway with --url, "
        + "or S3 itself with --endpoint-url and a key in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.";

    private const int MaxBytes = 64 << 10;

    private static readonly string[] Names = ["--data", "--url", "--endpoint-url"];

    private readonly Option<string> _data =
        new Option<string>("--data")
        {
            Description = "Data folder of the server; ./data, Walrus__Data or that of `walrus serve`, if no server is named.",
            HelpName = "DIR",
        }.Accept(static text => text.Length > 0, "a folder");

    private readonly Option<string> _url =
        new Option<string>("--url") { Description = "Gateway of a development server on this machine.", HelpName = "URL" }
            .Accept(static text => NetworkOptions.Find(text) is not null, NetworkOptions.UrlForm);

    private readonly Option<string> _endpoint =
        new Option<string>("--endpoint-url")
        {
            Description = "URL of S3 itself; the key comes from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.",
            HelpName = "URL",
        }.Accept(static text => S3Environment.FindEndpoint(text) is not null, S3Environment.EndpointForm);

    /// <summary>Adds the options to a command.</summary>
    public S3Locator(Command command)
    {
        Option[] options = [_data, _url, _endpoint];
        foreach (Option option in options)
            command.Options.Add(option);
        command.Validators.Add(result =>
        {
            if (options.Count(option => result.GetResult(option) is not null) > 1)
                result.AddError("Use only one of --data, --url and --endpoint-url.");
        });
    }

    /// <summary>Returns the option and the value that selected the server, for a command that is printed for the user.</summary>
    public static IEnumerable<string> Repeat(ParseResult parsed) =>
        Names.SelectMany(name => parsed.GetValue<string>(name) is { } value ? new[] { name, value } : []);

    /// <summary>Creates the handler for requests to the selected server.</summary>
    public HttpMessageHandler CreateHandler(ParseResult parsed) => HttpHandlers.Create(handler =>
    {
        handler.AllowAutoRedirect = false;
        FindServed(parsed)?.FindAddresses()?.Configure(handler);
    });

    public async Task<S3Environment> FindAsync(
        ParseResult parsed, CommandConsole console, HttpMessageHandler network, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(_endpoint) is { } endpoint)
            return new S3Environment(
                "The environment", name => name == S3Environment.EndpointVariable ? endpoint : Environment.GetEnvironmentVariable(name));
        if (parsed.GetValue(_url) is { } url)
            return S3Environment.Parse(
                "The gateway's response",
                await QueryAsync(new Uri($"{url.TrimEnd('/')}/dev/v1/s3"), network, console.Clock, cancellationToken));

        ServedFolder? served = FindServed(parsed);
        string file = Path.Combine(served?.Root ?? parsed.GetValue(_data) ?? ServedFolder.Implied, "s3.env");
        try
        {
            return S3Environment.Parse($"'{file}'", await File.ReadAllTextAsync(file, cancellationToken), served);
        }
        catch (IOException ex) when (ex is FileNotFoundException or DirectoryNotFoundException)
        {
            bool mayBeHidden = served is null && parsed.GetValue(_data) is null && Directory.Exists(ServedFolder.SystemRoot);
            throw new CommandFailedException(
                $"There is no file '{file}', which a server with S3 writes when it starts.",
                mayBeHidden ? $"For the server in {ServedFolder.SystemRoot}, run the command as root. {Choices}" : Choices);
        }
    }

    private ServedFolder? FindServed(ParseResult parsed) =>
        (parsed.GetValue(_url) ?? parsed.GetValue(_endpoint)) is null ? ServedFolder.Find(parsed.GetValue(_data)) : null;

    private static async Task<string> QueryAsync(
        Uri route, HttpMessageHandler network, TimeProvider clock, CancellationToken cancellationToken)
    {
        using HttpClient http = new(network, disposeHandler: false) { MaxResponseContentBufferSize = MaxBytes };
        string gateway = $"{route.Scheme}://{route.Authority}";
        try
        {
            using HttpResponseMessage answer =
                await http.GetAsync(route, cancellationToken).WaitAsync(S3Client.RequestTimeout, clock, cancellationToken);
            return answer.IsSuccessStatusCode
                ? Encoding.UTF8.GetString(await answer.Content.ReadAsByteArrayAsync(cancellationToken))
                : throw new CommandFailedException(
                    $"{gateway} answered HTTP {(int)answer.StatusCode}. "
                        + "Only a development gateway with S3 gives out the key, and only to its own user at localhost.",
                    Choices);
        }
        catch (TimeoutException)
        {
            throw new CommandFailedException(
                $"The gateway at {gateway} did not respond within {S3Client.RequestTimeout.TotalSeconds} s.", Choices);
        }
        catch (Exception ex) when (ConnectionFailure.IsBroken(ex))
        {
            throw new CommandFailedException(
                $"The connection to the gateway at {gateway} failed: {ex.GetBaseException().Message.TrimEnd('.')}.",
                ConnectionFailure.AdviseOnTls(ex) ?? Choices);
        }
    }
}
