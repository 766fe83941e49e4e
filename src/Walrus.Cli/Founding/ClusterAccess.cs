using Walrus.Ledger.Founding;
using Walrus.Storage.Postgres.Clusters;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.Cli.Founding;

/// <summary>
/// Connects to a cluster that uses a cluster secret, using the same two environment variables as its hosts. They are not command-line
/// options, because other users can see a command line.
/// </summary>
internal static class ClusterAccess
{
    private const string DatabaseVariable = "ConnectionStrings__walrusdb", NamesVariable = "ConnectionStrings__s3db";
    private const string Source = $"Export {ClusterSecret.Variable} and {DatabaseVariable} with the values that the cluster's hosts have.";

    /// <summary>Whether the cluster secret is set in the environment.</summary>
    public static bool IsConfigured => Environment.GetEnvironmentVariable(ClusterSecret.Variable) is not null;

    /// <summary>
    /// Reads a founded cluster. <c>Founding.Keys</c> contains every key, and <c>Nodes</c> lists the hosts that have announced themselves.
    /// </summary>
    /// <exception cref="CommandFailedException">The cluster is unreachable or has not been founded yet.</exception>
    public static async Task<(SealedFounding Founding, IReadOnlyList<AnnouncedNode> Nodes)> ReadAsync(CancellationToken cancellationToken)
    {
        ClusterState state = await UseAsync(registry => registry.ReadAsync(cancellationToken));
        return (RequireFounded(state), state.Nodes);
    }

    public static SealedFounding RequireFounded(ClusterState state) =>
        state.Founding ?? throw new CommandFailedException("The cluster has not been founded yet.", "Run `walrus cluster init`.");

    /// <summary>Connects to the cluster's registry and runs an operation on it.</summary>
    /// <exception cref="CommandFailedException">A variable is missing or invalid, or the registry rejected the operation.</exception>
    public static async Task<T> UseAsync<T>(Func<ClusterRegistry, Task<T>> work)
    {
        ClusterSecret secret = ReadSecret();
        try
        {
            await using ClusterRegistry registry = new(Require(DatabaseVariable), secret);
            return await work(registry);
        }
        catch (ClusterException exception)
        {
            throw new CommandFailedException(exception.Problem, exception.Remedy);
        }
    }

    /// <summary>Prepares a recovery. A cluster with key files has no secret, and one may keep only S3's names in PostgreSQL.</summary>
    /// <exception cref="CommandFailedException">A variable is missing or invalid.</exception>
    public static ClusterRecovery OpenRecovery(TimeProvider time, Action<string> tell)
    {
        bool hasOnlyNames = Environment.GetEnvironmentVariable(DatabaseVariable) is null or ""
            && Environment.GetEnvironmentVariable(NamesVariable) is [_, ..];
        string variable = hasOnlyNames ? NamesVariable : DatabaseVariable;
        try
        {
            return new ClusterRecovery(Require(variable), IsConfigured ? ReadSecret() : null, time, tell);
        }
        catch (Exception ex) when (ex is ArgumentException or FormatException or KeyNotFoundException)
        {
            // Omit the exception's message, because it may contain the password.
            throw new CommandFailedException($"{variable} is not a valid connection string.", Source);
        }
    }

    private static ClusterSecret ReadSecret() => ClusterSecret.TryParse(Require(ClusterSecret.Variable))
        ?? throw new CommandFailedException($"{ClusterSecret.Variable} is too weak: expected {ClusterSecret.Expected}.", Source);

    private static string Require(string variable) => Environment.GetEnvironmentVariable(variable) is { Length: > 0 } value
        ? value
        : throw new CommandFailedException($"{variable} is not set.", Source);
}
