using System.Collections.Concurrent;
using System.Net;
using Npgsql;

namespace Walrus.Storage.Postgres;

/// <summary>A source of passwords that expire.</summary>
/// <param name="Fetch">Returns a token that stays valid for longer than the interval.</param>
/// <param name="Interval">How often a data source refreshes the token.</param>
internal sealed record PostgresTokens(Func<CancellationToken, ValueTask<string>> Fetch, TimeSpan Interval);

/// <summary>Creates all data sources in a process, so that they authenticate to a database in the same way.</summary>
internal static class PostgresSignIn
{
    private const int RetriesPerInterval = 12;

    // PgBouncer reports everything as a violation of the protocol, so only its words tell a refused login from a database that is down.
    private static readonly string[] PoolerRefusals =
    [
        "authentication failed", "no such user", "login rejected", "SSL required", "wrong password type", "unsupported startup parameter",
        "pg_hba.conf", "not permitted to log in",
    ];

    private static readonly ConcurrentDictionary<(string? Host, int Port, string? User), PostgresTokens> Logins = new();

    /// <summary>Makes this user authenticate to this server with tokens from now on, unless the connection string has a password.</summary>
    public static void UseTokens(NpgsqlConnectionStringBuilder login, PostgresTokens tokens) =>
        Logins[(login.Host, login.Port, login.Username)] = tokens;

    public static bool HasPassword(NpgsqlConnectionStringBuilder settings) => (settings.Password ?? settings.Passfile) is not null;

    /// <summary>Returns whether a server or a pooler has rejected the user, the password or the kind of connection.</summary>
    public static bool IsRefusal(PostgresException answer) => answer.SqlState == PostgresErrorCodes.ProtocolViolation
        ? PoolerRefusals.Any(words => answer.MessageText.Contains(words, StringComparison.Ordinal))
        : answer.SqlState is PostgresErrorCodes.InvalidPassword or PostgresErrorCodes.InvalidAuthorizationSpecification;

    /// <summary>Prepares connections to one of the settings' hosts, whatever its role. Use a <see cref="PostgresPool"/> instead.</summary>
    public static NpgsqlDataSourceBuilder CreateBuilder(NpgsqlConnectionStringBuilder settings, string host)
    {
        NpgsqlDataSourceBuilder builder = new(settings.ConnectionString);

        // Npgsql refuses target attributes for one host.
        (builder.ConnectionStringBuilder.Host, builder.ConnectionStringBuilder.TargetSessionAttributes) = (host, null);

        // By default Npgsql tries Kerberos first, whose library is missing from the container image.
        if (!settings.ShouldSerialize("GSS Encryption Mode") && Environment.GetEnvironmentVariable("PGGSSENCMODE") is null)
            builder.ConnectionStringBuilder.GssEncryptionMode = GssEncryptionMode.Disable;
        if (HasPassword(settings) || !Logins.TryGetValue((settings.Host, settings.Port, settings.Username), out PostgresTokens? tokens))
            return builder;

        // The token is sent as a plain password, and by default Npgsql would send it without verifying the server.
        if (settings.SslMode == SslMode.Prefer && !IsLocal(host))
            builder.ConnectionStringBuilder.SslMode = SslMode.VerifyFull;
        return builder.UsePeriodicPasswordProvider((_, stop) => tokens.Fetch(stop), tokens.Interval, tokens.Interval / RetriesPerInterval);
    }

    private static bool IsLocal(string host) => IPAddress.TryParse(PostgresHosts.WithoutPort(host), out IPAddress? address)
        ? IPAddress.IsLoopback(address)
        : PostgresHosts.WithoutPort(host) == "localhost" || Path.IsPathRooted(host);
}
