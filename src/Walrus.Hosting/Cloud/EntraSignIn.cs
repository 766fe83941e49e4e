using Azure.Core;
using Azure.Identity;
using Npgsql;
using Walrus.Hosting.Options;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Storage.Postgres;

namespace Walrus.Hosting.Cloud;

/// <summary>
/// Signs in to PostgreSQL with Microsoft Entra tokens. When a token renewal fails, Npgsql keeps the old token and open connections keep
/// working. This job reports the failure before new connections are refused.
/// </summary>
internal sealed class EntraSignIn(AzureAccess access) : IJob
{
    private const string Scope = "https://ossrdbms-aad.database.windows.net/.default";

    private static readonly TimeSpan FetchTimeout = TimeSpan.FromSeconds(45);

    public JobOptions Options { get; } = new("database_token") { NeedsLedger = false };

    public TimeSpan Period => access.TokenInterval;

    /// <summary>Applies <c>--postgres-auth</c>. Call it before anything connects.</summary>
    /// <exception cref="OptionException">The connection strings are incompatible with the option.</exception>
    /// <exception cref="IOException">The process cannot obtain a token.</exception>
    public static Task ApplyAsync(AzureSettings settings, CancellationToken cancellationToken) => settings.EntraDatabases is []
        ? Task.CompletedTask
        : new EntraSignIn(settings.Access.Value).RegisterAsync(settings.EntraDatabases, cancellationToken);

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        await FetchAsync(cancellationToken);
        return StepResult.Done;
    }

    private async Task RegisterAsync(IEnumerable<string> databases, CancellationToken cancellationToken)
    {
        List<NpgsqlConnectionStringBuilder> logins = [.. databases.Select(Parse).Where(static login => !PostgresSignIn.HasPassword(login))];
        if (logins is [])
            throw new OptionException("--postgres-auth entra: every connection string has a password. Remove it to use tokens.");
        if (logins.Find(static login => login.Username is null) is { } nameless)
            throw new OptionException($"--postgres-auth entra: the connection string for {nameless.Host} needs a Username.");
        await FetchAsync(cancellationToken);
        logins.ForEach(login => PostgresSignIn.UseTokens(login, new PostgresTokens(FetchAsync, access.TokenInterval)));
    }

    private async ValueTask<string> FetchAsync(CancellationToken cancellationToken)
    {
        try
        {
            Task<AccessToken> fetch = access.Credential.Value.GetTokenAsync(new TokenRequestContext([Scope]), cancellationToken).AsTask();
            return (await fetch.WaitAsync(FetchTimeout, cancellationToken)).Token;
        }
        catch (Exception ex) when (ex is AuthenticationFailedException or TimeoutException)
        {
            throw new IOException($"This process cannot get a Microsoft Entra token for PostgreSQL: {ex.Message}", ex);
        }
    }

    private static NpgsqlConnectionStringBuilder Parse(string connection)
    {
        try
        {
            return new NpgsqlConnectionStringBuilder(connection);
        }
        catch (Exception ex) when (ex is ArgumentException or FormatException or KeyNotFoundException)
        {
            // The original exception's message may contain a password.
            throw new OptionException("--postgres-auth entra: a connection string for PostgreSQL is invalid.");
        }
    }
}
