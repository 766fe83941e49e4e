using System.CommandLine;
using System.Net;
using System.Text;
using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Http;
using Walrus.Client.Payments;

namespace Walrus.Cli.Nodes;

/// <summary>
/// <c>walrus node rehearse NODE</c>: uses a gateway's admin API to list the shards that would fail the next storage challenge.
/// </summary>
internal static class RehearseCommand
{
    public static Command Create(CommandConsole console)
    {
        Argument<string> node = new("NODE") { Description = "Name of the node, or its position in the network, from 0." };
        AdminTokenOption token = new(console);
        ServerChoice server = new(console);
        Command command = new("rehearse", "Lists the shards that the node could not prove if a storage challenge were held now.")
        {
            node, token.Option,
        };
        server.AddTo(command);
        command.SetAction(parsed =>
        {
            string? secret = token.Read(parsed);
            // A large node needs minutes to read its data, so the request has no timeout.
            FieldReport report = server.Ask(
                parsed, (gateway, cancellationToken) => RehearseAsync(gateway.Uploads, parsed.GetValue(node)!, secret, cancellationToken));
            console.Write(report, parsed.WantsJson());
        });
        return command;
    }

    private static async Task<FieldReport> RehearseAsync(HttpClient http, string node, string? token, CancellationToken cancellationToken)
    {
        string path = $"admin/v1/rehearsals/{Uri.EscapeDataString(node)}";
        using HttpRequestMessage request =
            new(HttpMethod.Post, path) { Headers = { Authorization = token is null ? null : new("Bearer", token) } };
        try
        {
            using HttpResponseMessage response = await http.SendAsync(request, cancellationToken);
            byte[] body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            return response.IsSuccessStatusCode ? Describe(JsonElement.Parse(body)) : throw Refusal(response.StatusCode, body, token);
        }
        catch (Exception ex) when (ConnectionFailure.IsBroken(ex))
        {
            throw new GatewayUnreachableException(http.BaseAddress, ex);
        }
        catch (Exception ex) when (ex is JsonException or FormatException or InvalidOperationException)
        {
            throw new CommandFailedException(
                $"The response is not a rehearsal report: {ex.Message}", "Check that --url names a gateway.");
        }
    }

    private static CommandFailedException Refusal(HttpStatusCode code, byte[] body, string? token)
    {
        if (code == HttpStatusCode.Unauthorized)
            return AdminTokenOption.Refusal(token);
        string reason = ErrorEnvelope.TryParse(body, (int)code, out ErrorEnvelope? envelope) ? envelope.Message
            : body.Length == 0 ? "nothing" : Encoding.UTF8.GetString(body);
        return new($"The gateway returned {(int)code}: {reason}", "Check the node's name or index.");
    }

    private static FieldReport Describe(JsonElement report)
    {
        FieldReport fields = new FieldReport()
            .Add("blobs", report.Member("blobs").GetInt64())
            .Add("shards", report.Member("shards").GetInt64())
            .Add("failing", [.. report.Member("failing").EnumerateArray().Select(static shard => shard.ToString())])
            .Add("lacking", [.. report.Member("lacking").EnumerateArray().Select(static blob => blob.GetString()!)]);
        (long? needed, long? allowed) = (FindNumber(report, "neededMs"), FindNumber(report, "allowedMs"));
        fields = fields.Add("neededMs", needed).Add("allowedMs", allowed);
        return needed is null || allowed is null ? fields : fields.Add("deadline", needed < allowed ? "met" : "missed");
    }

    private static long? FindNumber(JsonElement report, string name) =>
        report.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.Number ? value.GetInt64() : null;
}
