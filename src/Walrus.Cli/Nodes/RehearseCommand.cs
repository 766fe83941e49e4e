using System.CommandLine;
using System.Net;
using System.Text;
using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Tokens;
using Walrus.Client.Http;
using Walrus.Client.Payments;

namespace Walrus.Cli.Nodes;

/// <summary>
/// <c>walrus node rehearse INDEX</c>: uses a gateway's admin API to list the shards that would fail the next storage challenge.
/// </summary>
internal static class RehearseCommand
{
    private const string OtherToken = "Use the token of the gateway's --admin-token-file.";

    public static Command Create(CommandConsole console)
    {
        Argument<int> index = new("INDEX") { Description = "Position of the node in the network, from 0." };
        Option<string> token =
            new("--admin-token-file") { Description = "File with the gateway's admin token.", HelpName = "FILE", Required = true };
        Option<string> url = NetworkOptions.Url();
        Command command =
            new("rehearse", "Lists the shards that the node could not prove if a storage challenge were held now.") { index, token, url };
        command.SetAction(parsed => Gateway.Run(async cancellationToken =>
        {
            using Gateway gateway = new(parsed.Gateway(url), console.Network);
            string secret = UploadTokens.ReadSecret(token, parsed.GetValue(token)!, console).Trim();
            if (secret.Any(char.IsControl))
                throw new CommandFailedException($"The file '{parsed.GetValue(token)}' must hold one line of text.", OtherToken);
            // A large node needs minutes to read its data, so the request has no timeout.
            console.Write(
                await RehearseAsync(gateway.Uploads, parsed.GetValue(index), secret, cancellationToken), parsed.WantsJson());
        }));
        return command;
    }

    private static async Task<FieldReport> RehearseAsync(HttpClient http, int index, string token, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request =
            new(HttpMethod.Post, $"admin/v1/nodes/{index}/rehearse") { Headers = { Authorization = new("Bearer", token) } };
        try
        {
            using HttpResponseMessage response = await http.SendAsync(request, cancellationToken);
            byte[] body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            return response.IsSuccessStatusCode ? Describe(JsonElement.Parse(body)) : throw Refusal(response.StatusCode, body);
        }
        catch (Exception broken) when (ConnectionFailure.IsBroken(broken))
        {
            throw new GatewayUnreachableException(http.BaseAddress, broken);
        }
        catch (Exception foreign) when (foreign is JsonException or FormatException or InvalidOperationException)
        {
            throw new CommandFailedException(
                $"The response is not a rehearsal report: {foreign.Message}", "Check that --url names a gateway.");
        }
    }

    private static CommandFailedException Refusal(HttpStatusCode code, byte[] body)
    {
        if (code == HttpStatusCode.Unauthorized)
            return new("The gateway refused the admin token.", OtherToken);
        string reason = ErrorEnvelope.TryParse(body, (int)code, out ErrorEnvelope? envelope) ? envelope.Message
            : body.Length == 0 ? "nothing" : Encoding.UTF8.GetString(body);
        return new(
            $"The gateway returned {(int)code}: {reason}",
            "Check the node's index, and that the gateway was started with --admin-token-file.");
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
