using Npgsql;

namespace Walrus.Storage.Postgres;

/// <summary>Reads the hosts of a connection string. It may name several, of which the primary is used.</summary>
internal static class PostgresHosts
{
    public static string[] Split(NpgsqlConnectionStringBuilder settings) =>
        $"{settings.Host}".Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    public static bool IsUnixSocket(string host) => Path.IsPathRooted(host) || host.StartsWith('@');

    /// <summary>Lists the hosts with their ports, for messages.</summary>
    public static string Describe(NpgsqlConnectionStringBuilder settings) =>
        string.Join(',', Split(settings).Select(host => WithPort(host, settings.Port)));

    public static string WithPort(string host, int port) => HasPort(host) ? host : $"{host}:{port}";

    public static string WithoutPort(string host) => HasPort(host) ? host[..host.LastIndexOf(':')] : host;

    // An IPv6 address has colons of its own, so it needs brackets to be followed by a port.
    private static bool HasPort(string host) => host.Count(':') == 1 || host.Contains("]:", StringComparison.Ordinal);
}
