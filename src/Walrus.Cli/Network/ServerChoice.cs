using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Files;
using Walrus.Client.Http;

namespace Walrus.Cli.Network;

/// <summary>The options that choose a server: by its URL, or by the data folder of <c>walrus serve</c>.</summary>
internal sealed class ServerChoice(CommandConsole console)
{
    private readonly Option<string> _url = NetworkOptions.Url();

    private readonly Option<string> _data =
        new Option<string>("--data") { Description = "Data folder of `walrus serve`.", HelpName = "DIR" }
            .Accept(static text => text.Length > 0, "a folder");

    public void AddTo(Command command)
    {
        command.Options.Add(_url);
        command.Options.Add(_data);
        command.Validators.Add(result =>
        {
            if (result.GetResult(_url) is not null && result.GetResult(_data) is not null)
                result.AddError("Use only one of --data and --url.");
        });
    }

    /// <summary>Connects to the chosen server, and returns what <paramref name="ask"/> gets from it.</summary>
    public T Ask<T>(ParseResult parsed, Func<Gateway, CancellationToken, Task<T>> ask)
    {
        T answer = default!;
        Gateway.Run(async cancellationToken =>
        {
            ServedAddresses? served = FindServed(parsed.GetValue(_data), parsed.FindGateway(_url));
            using HttpMessageHandler? sockets = served is null ? null : HttpHandlers.Create(served.Configure);
            using Gateway gateway = new(served?.Gateway ?? parsed.Gateway(_url), console.Network ?? sockets);
            try
            {
                answer = await ask(gateway, cancellationToken);
            }
            catch (Exception exception) when (served is not null && ConnectionFailure.IsRefused(exception))
            {
                throw new CommandFailedException(
                    $"The server is not running: nothing listens at {served.Gateway}.", "Start its service, or run `walrus serve`.");
            }
        });
        return answer;
    }

    /// <summary>
    /// Finds the addresses of a server that <c>walrus serve</c> started. Returns null if the user specified a gateway but no data folder.
    /// </summary>
    private static ServedAddresses? FindServed(string? data, Uri? gateway)
    {
        if (data is null)
            return gateway is null ? ServedFolder.Find(data: null)?.FindAddresses() : null;
        return ServedFolder.Find(data)?.FindAddresses() ?? throw new CommandFailedException(
            $"`walrus serve` has not run in '{data}', or you may not read that folder.",
            "Run the command as root or as the server's user. For another kind of server, use --url.");
    }
}
