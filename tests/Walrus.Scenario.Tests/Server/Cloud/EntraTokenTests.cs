using System.Buffers.Text;
using System.Net;
using System.Text.Json;
using Azure.Core;
using Azure.Core.Pipeline;
using Azure.Identity;
using Npgsql;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Network.Support.Server;
using Walrus.Support.Servers;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Cloud;

/// <summary>Every server in these tests uses a fake credential, because the default one would contact a metadata endpoint.</summary>
public sealed class EntraTokenTests : IDisposable
{
    private readonly TemporaryFolder _data = new();
    private readonly ExpiringCredential _credential = new();

    public void Dispose() => _data.Dispose();

    /// <summary>The cluster's registry, Orleans, the journal and S3 all use the database.</summary>
    [Fact]
    [Needs(Tool.Postgres, Tool.Azurite)]
    public async Task Storage_and_PostgreSQL_keep_working_when_their_tokens_expire()
    {
        TestAuthority authority = new();
        using HttpClient https = authority.CreateClient();
        using TemporaryFolder certificate = new();
        string[] tls = authority.Issue("127.0.0.1", isRsa: true).Install(certificate.Path);
        await using AzuriteServer azurite = new() { Arguments = ["--oauth", "basic", "--cert", tls[1], "--key", tls[3]] };
        await using PostgresServer postgres = new();
        string[] places = await Task.WhenAll(azurite.GetSecureAddressAsync(), postgres.GetConnectionStringAsync());
        await using var admin = NpgsqlDataSource.Create(places[1]);
        await RequirePasswordAsync(admin);
        Dictionary<string, string> environment = new()
        {
            ["Walrus__ClusterSecret"] = Convert.ToBase64String(Bytes.Random(1, 32)),
            ["Orleans__Endpoints__SiloPort"] = $"{FreePorts.Take()}",
            ["ConnectionStrings__blobs_node_0"] = places[0],
            ["ConnectionStrings__walrusdb"] = $"{places[1]};Username=walrus;Database=walrus",
        };
        await using HostedServer server = await StartAsync(
            environment, options => options.Transport = new HttpClientTransport(https),
            "--slivers", "azure", "--nodes", "1", "--shards", "10", "--bind", "127.0.0.1", "--s3-port", $"{FreePorts.Take()}");
        WalrusTestClient client = new(server.Gateway);
        BlobId before = (await client.StoreAsync(new byte[] { 1 })).BlobId;

        string used = _credential.StorageToken;
        _credential.DatabaseToken = "second";
        await RunAsync(admin, "ALTER ROLE walrus PASSWORD 'second'");
        await Until("Azurite refuses the old token", () => IsRefusedAsync(https, places[0], used));
        await RunAsync(admin, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'walrus'");

        await EventuallyAsync("a store works", () => client.StoreAsync(new byte[] { 2 }));
        await EventuallyAsync("S3 works", () => new S3Probe(_data.Path).SendAsync(HttpMethod.Put, "/bucket"));
        Assert.Equal([1], await client.ReadAsync(before));
        await server.StopAsync();
    }

    [Theory]
    [InlineData("Username=walrus;Password=secret", "every connection string has a password")]
    [InlineData("Database=walrus", "needs a Username")]
    [InlineData("Pasword=secret", "is invalid")]
    [InlineData("Username=walrus", "cannot get a Microsoft Entra token for PostgreSQL: No identity.")]
    public async Task Startup_reports_why_Entra_tokens_cannot_be_used(string login, string expected)
    {
        _credential.DatabaseToken = null;
        Dictionary<string, string> environment =
            new() { ["ConnectionStrings__walrusdb"] = $"Host=127.0.0.1;Port={FreePorts.Take()};{login}" };
        string line = ServerFailure.Explain(await Assert.ThrowsAnyAsync<Exception>(() => StartAsync(environment, configure: null)));
        Assert.Contains(expected, line, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", line, StringComparison.Ordinal);
    }

    private Task<HostedServer> StartAsync(Dictionary<string, string> environment, Action<ClientOptions>? configure, params string[] more)
    {
        AzureAccess access = new() { Credential = new(_credential), Configure = configure, TokenInterval = TimeSpan.FromSeconds(1) };
        IEnumerable<string> arguments =
            ServerProcessHandle.Arguments(ServerPorts.Find(), _data.Path, ["--postgres-auth", "entra", .. more]);
        return HostedServer.StartAsync(arguments, environment, azure: access);
    }

    /// <summary>Retries the work, because each pooled connection fails once after its session was terminated.</summary>
    private static async Task EventuallyAsync(string reason, Func<Task> work)
    {
        Exception? failure = null;
        await Until(reason, async () => (failure = await Record.ExceptionAsync(work)) is null, () => $"{failure}");
    }

    private static async Task RequirePasswordAsync(NpgsqlDataSource admin)
    {
        string rules = (string)(await RunAsync(admin, "SHOW hba_file"))!;
        await File.WriteAllTextAsync(rules, "host all walrus 127.0.0.1/32 password\nhost all postgres 127.0.0.1/32 trust\n");
        await RunAsync(admin, "SELECT pg_reload_conf(); CREATE ROLE walrus LOGIN PASSWORD 'first'");
        await RunAsync(admin, "CREATE DATABASE walrus OWNER walrus");
    }

    private static async Task<object?> RunAsync(NpgsqlDataSource admin, string sql)
    {
        await using NpgsqlCommand command = admin.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }

    private static async Task<bool> IsRefusedAsync(HttpClient https, string account, string token)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, $"{account}?comp=list");
        request.Headers.Authorization = new("Bearer", token);
        using HttpResponseMessage response = await https.SendAsync(request);
        return response.StatusCode == HttpStatusCode.Forbidden
            && (await response.Content.ReadAsStringAsync()).Contains("expired", StringComparison.Ordinal);
    }

    /// <summary>Azurite checks a token's audience and lifetime, but not its signature.</summary>
    private sealed class ExpiringCredential : TokenCredential
    {
        public string? DatabaseToken { get; set; } = "first";

        public string StorageToken { get; private set; } = "";

        public override ValueTask<AccessToken> GetTokenAsync(TokenRequestContext requestContext, CancellationToken cancellationToken) =>
            new(GetToken(requestContext, cancellationToken));

        public override AccessToken GetToken(TokenRequestContext requestContext, CancellationToken cancellationToken)
        {
            DateTimeOffset now = DateTimeOffset.UtcNow;
            string audience = new Uri(requestContext.Scopes[0]).GetLeftPart(UriPartial.Authority);
            if (audience == "https://ossrdbms-aad.database.windows.net")
                return new AccessToken(DatabaseToken ?? throw new CredentialUnavailableException("No identity."), now.AddSeconds(1));

            // The token is valid for longer than its reported expiry, because a request may take seconds on a busy machine.
            long issued = now.ToUnixTimeSeconds();
            var claims = new { aud = audience, iss = "https://sts.windows.net/test/", iat = issued, nbf = issued, exp = issued + 8 };
            return new AccessToken(StorageToken = $"{Encode(new { alg = "RS256", typ = "JWT" })}.{Encode(claims)}.none", now.AddSeconds(1));

            static string Encode(object part) => Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(part));
        }
    }
}
