using System.CommandLine;
using System.Net;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Http;
using Walrus.Client.Payments;

namespace Walrus.Cli.Information;

/// <summary><c>walrus notify-test</c>: has a server send a test message to its <c>--notify-url</c>.</summary>
internal static class NotifyTestCommand
{
    public static Command Create(CommandConsole console)
    {
        AdminTokenOption token = new(console);
        ServerChoice server = new(console);
        Command command = new("notify-test", "Has the server send a test message to its --notify-url.") { token.Option };
        server.AddTo(command);
        command.SetAction(parsed =>
        {
            string? secret = token.Read(parsed);
            Report report = server.Ask(parsed, (gateway, cancellationToken) => SendAsync(gateway.Uploads, secret, cancellationToken));
            console.Write(report, parsed.WantsJson());
        });
        return command;
    }

    private static async Task<Report> SendAsync(HttpClient http, string? token, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request =
            new(HttpMethod.Post, "admin/v1/notify-test") { Headers = { Authorization = token is null ? null : new("Bearer", token) } };
        try
        {
            using HttpResponseMessage response = await http.SendAsync(request, cancellationToken);
            if (!response.IsSuccessStatusCode)
                throw Refusal(response.StatusCode, await response.Content.ReadAsByteArrayAsync(cancellationToken), token);
        }
        catch (Exception ex) when (ConnectionFailure.IsBroken(ex))
        {
            throw new GatewayUnreachableException(http.BaseAddress, ex);
        }

        return new Report(
            static output => output.WriteLine("The receiver has accepted the test message."),
            static json =>
            {
                json.WriteStartObject();
                json.WriteBoolean("accepted", true);
                json.WriteEndObject();
            });
    }

    private static CommandFailedException Refusal(HttpStatusCode code, byte[] body, string? token)
    {
        if (code == HttpStatusCode.Unauthorized)
            return AdminTokenOption.Refusal(token);
        ErrorEnvelope? error = ErrorEnvelope.TryParse(body, (int)code, out ErrorEnvelope? parsed) ? parsed : null;
        return error?.Reason switch
        {
            "NO_NOTIFY_URL" => new("The server has no URL for messages.", "Set Walrus__NotifyUrl or --notify-url, and restart it."),
            "MESSAGE_NOT_ACCEPTED" => new(
                $"The receiver did not accept the test message. {error.Message}", "Check --notify-url, and that the server can reach it."),
            _ => new($"The server returned {(int)code}.", "Check that --url names a gateway."),
        };
    }
}
