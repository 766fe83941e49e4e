using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Walrus.Gateway.Authentication;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Tokens;

public sealed class TokenCommandTests : IDisposable
{
    private const string Secret = "0x00112233445566778899aabbccddeeff";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("HS256")]
    [InlineData("HS512")]
    public void A_token_has_a_valid_signature_and_the_requested_claims(string algorithm)
    {
        CliRun run = CliRun.Of("token", "--secret", SecretFile(), "--algorithm", algorithm, "--expires-in", "60s", "--max-epochs", "5");
        run.AssertDone();
        string[] parts = run.Out.Trim().Split('.');
        TokenKey key = TokenKey.Parse(Enum.Parse<TokenAlgorithm>(algorithm), Secret);
        Assert.True(key.IsSigned(Encoding.ASCII.GetBytes($"{parts[0]}.{parts[1]}"), Base64Url.DecodeFromChars(parts[2])));
        JsonElement claims = JsonElement.Parse(Base64Url.DecodeFromChars(parts[1]));
        Assert.Equal(60, claims.GetProperty("exp").GetInt64() - claims.GetProperty("iat").GetInt64());
        Assert.Equal(5, claims.GetProperty("max_epochs").GetInt32());
    }

    [Fact, Scenario]
    public async Task Each_file_uses_its_own_token_and_tokens_are_never_leaked()
    {
        CliRun made = CliRun.Of("token", "--secret", SecretFile(), "--count", "2", "--json");
        string[] tokens = [.. made.Json().GetProperty("tokens").EnumerateArray().Select(static token => token.GetString()!)];
        Assert.Equal(2, tokens.Distinct().Count());
        List<string> requests = [];
        await using WebApplication gateway = await StartGuardedGatewayAsync(requests);
        string file = _folder.Write("file", [1]), trace = _folder.Of("trace");
        // --trace-cli records every request in the process, including those of other tests, so run the command in a separate process.
        CommandRun run = await CommandRun.OfAsync(
            "store", file, file, "--token", _folder.Write("tokens", Encoding.ASCII.GetBytes(string.Join('\n', tokens))),
            "--url", gateway.Urls.Single(), "--trace-cli", $"file={trace}");
        Assert.Equal(["GET /v1/ledger/info ", $"PUT /v1/blobs Bearer {tokens[0]}", $"PUT /v1/blobs Bearer {tokens[1]}"], requests);
        Assert.Equal(requests.Count, File.ReadAllLines(trace).Length);
        Assert.All(tokens, token => Assert.DoesNotContain(token, run.Out + run.Error + File.ReadAllText(trace), StringComparison.Ordinal));
        Assert.Contains("`walrus token` creates them", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_secret_passed_instead_of_a_file_name_is_not_echoed()
    {
        string file = _folder.Write("file", [1]);
        using TestGateway gateway = new();
        gateway.Answer("/v1/ledger/info", TestGateway.Details(shards: 7, maxEpochsAhead: 53));
        foreach (string[] wrong in (string[][])[["store", file, "--token", "hush.hush.hush"], ["token", "--secret", "hush"]])
        {
            CliRun run = CliRun.Of(gateway, wrong);
            run.AssertFails(1, "does not exist", "other users can see a command line");
            Assert.DoesNotContain("hush", run.Error, StringComparison.Ordinal);
        }

        CliRun.Of(gateway, "store", file, "--token", _folder.Write("none", "{ \"a\": 1 }"u8.ToArray()))
            .AssertFails(1, "holds no token", "`walrus token`");
    }

    private string SecretFile() => _folder.Write("secret", Encoding.ASCII.GetBytes(Secret + "\n"));

    /// <summary>Starts a gateway that rejects every upload's token.</summary>
    private static async Task<WebApplication> StartGuardedGatewayAsync(List<string> requests)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        WebApplication gateway = builder.Build();
        gateway.Run(http =>
        {
            requests.Add($"{http.Request.Method} {http.Request.Path} {http.Request.Headers.Authorization}");
            if (HttpMethods.IsGet(http.Request.Method))
                return http.Response.WriteAsync(TestGateway.Details(shards: 7, maxEpochsAhead: 53));
            http.Response.StatusCode = StatusCodes.Status400BadRequest;
            return http.Response.WriteAsync("the token was used before");
        });
        await gateway.StartAsync();
        return gateway;
    }
}
