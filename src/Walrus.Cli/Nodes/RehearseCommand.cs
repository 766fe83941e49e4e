using System.CommandLine;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;

namespace Walrus.Cli.Nodes;

/// <summary><c>walrus node rehearse INDEX</c>: what would fail in the next storage challenge, through a gateway's admin API.</summary>
internal static class RehearseCommand
{
    private const string OtherToken = "Use the token of the gateway's --admin-token-file.";

    public static Command Create(CommandConsole console)
    {
        Argument<int> index = new("INDEX") { Description = "Position of the node in the network, from 0." };
        Option<string> token = new("--admin-token-file") { Description = "File with the gateway's admin token.", HelpName = "FILE", Required = true };
        Option<string> url = NetworkOptions.Url();
        Command command = new("rehearse", "Lists the shards that the node could not prove if a storage challenge were held now.") { index, token, url };
        command.SetAction(parsed => Gateway.Run(async cancellationToken =>
        {
            using Gateway gateway = new(parsed.Gateway(url), console.Network);
            gateway.Http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", (await File.ReadAllTextAsync(parsed.GetValue(token)!, cancellationToken)).Trim());
            using JsonDocument answer = await RehearseAsync(gateway.Http, parsed.GetValue(index), cancellationToken);
            console.Write(Describe(answer.RootElement), parsed.Has(SharedOptions.Json));
        }));
        return command;
    }

    private static async Task<JsonDocument> RehearseAsync(HttpClient http, int index, CancellationToken cancellationToken)
    {
        // A large node reads for minutes.
        http.Timeout = Timeout.InfiniteTimeSpan;
        using HttpResponseMessage response = await http.PostAsync(new Uri($"admin/v1/nodes/{index}/rehearse", UriKind.Relative), content: null, cancellationToken);
        if (response.StatusCode == HttpStatusCode.Unauthorized)
            throw new CommandFailedException("The gateway refused the admin token.", OtherToken);
        string body = await response.Content.ReadAsStringAsync(cancellationToken);
        if (!response.IsSuccessStatusCode)
            throw new CommandFailedException($"The gateway answered {(int)response.StatusCode}: {MessageOf(body)}", "Check the node's index, and that the gateway was started with --admin-token-file.");
        return JsonDocument.Parse(body);
    }

    private static string MessageOf(string body)
    {
        try
        {
            using JsonDocument json = JsonDocument.Parse(body);
            return json.RootElement.GetProperty("error").GetProperty("message").GetString() ?? body;
        }
        catch (Exception other) when (other is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return body.Length == 0 ? "nothing" : body;
        }
    }

    private static FieldReport Describe(JsonElement report) => new FieldReport()
        .Add("blobs", report.GetProperty("blobs").GetInt64())
        .Add("shards", report.GetProperty("shards").GetInt64())
        .Add("failing", [.. report.GetProperty("failing").EnumerateArray().Select(static shard => shard.ToString())])
        .Add("lacking", [.. report.GetProperty("lacking").EnumerateArray().Select(static blob => blob.GetString()!)]);
}
