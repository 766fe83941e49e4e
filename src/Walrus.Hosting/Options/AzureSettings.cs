using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Silos;

namespace Walrus.Hosting.Options;

/// <summary>How a process signs in to PostgreSQL.</summary>
internal enum PostgresAuth
{
    Password,
    Entra,
}

/// <summary>The Azure settings, other than the shared storage account.</summary>
internal sealed record AzureSettings
{
    private const string AccountPrefix = ServerOptions.AzureName + "_";

    /// <summary>The storage accounts of individual nodes, keyed by <see cref="AccountName"/>.</summary>
    public IReadOnlyDictionary<string, string> NodeAccounts { get; init; } = new Dictionary<string, string>();

    /// <summary>All PostgreSQL connection strings if <c>--postgres-auth entra</c> is set; otherwise empty.</summary>
    public IReadOnlyList<string> EntraDatabases { get; init; } = [];

    /// <summary>
    /// The Azure identity and clients. They are created lazily, so that a server without Azure does not load the Azure libraries.
    /// </summary>
    public Lazy<AzureAccess> Access { get; init; } = new(static () => new AzureAccess());

    /// <summary>Returns the name of a node's own connection string, in a form that is valid in an environment variable.</summary>
    public static string AccountName(string node) =>
        AccountPrefix + string.Concat(node.Select(static letter => char.IsAsciiLetterOrDigit(letter) ? letter : '_'));

    public static AzureSettings Read(IConfiguration configuration) => new()
    {
        NodeAccounts = configuration.GetSection("ConnectionStrings").GetChildren()
            .Where(static entry => entry.Key.StartsWith(AccountPrefix, StringComparison.OrdinalIgnoreCase) && entry.Value?.Length > 0)
            .DistinctBy(NameOf, StringComparer.OrdinalIgnoreCase)
            .ToDictionary(NameOf, static entry => entry.Value!, StringComparer.OrdinalIgnoreCase),
        EntraDatabases = OptionTable.PostgresAuth.From(configuration) == PostgresAuth.Entra ? [.. ListDatabases(configuration)] : [],
    };

    public string? FindAccount(string node) => NodeAccounts.GetValueOrDefault(AccountName(node));

    private static string NameOf(IConfigurationSection entry) => AccountName(entry.Key[AccountPrefix.Length..]);

    private static IEnumerable<string> ListDatabases(IConfiguration configuration) =>
        new[] { ServerOptions.PostgresName, ServerOptions.S3Name }
            .Select(configuration.GetConnectionString)
            .OfType<string>()
            .Union(OrleansDefaults.ListPostgresDatabases(configuration));
}
