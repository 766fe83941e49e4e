using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Configuration;
using Npgsql;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Storage.Postgres;

namespace Walrus.Hosting.Silos;

/// <summary>
/// Sets the default storage for Orleans grain state: a SQLite file in the data folder, or memory. Other providers are selected only
/// through configuration, with the keys that Aspire emits, such as <c>Orleans:GrainStorage:Default:ProviderType</c>. The
/// tables of a configured PostgreSQL database or SQLite file are created automatically.
/// </summary>
internal static class OrleansDefaults
{
    /// <summary>Name of the SQLite file in the data folder.</summary>
    public const string FileName = DataFolder.GrainStateName;

    private const string Clustering = "Orleans:Clustering";
    private const string GrainStorage = "Orleans:GrainStorage:Default";
    private const string Npgsql = "Npgsql";

    /// <summary>Whether the configuration specifies an Orleans clustering provider.</summary>
    public static bool IsCluster(IConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        return configuration.GetSection(Clustering).Exists();
    }

    /// <summary>
    /// Adds the default settings, and prepares the SQLite file if it is used. Call this method after all configuration sources have been
    /// added, and before <c>UseOrleans</c> reads them.
    /// </summary>
    /// <param name="configuration">The host's configuration. Sections that are not empty are left unchanged.</param>
    /// <param name="dataFolder">The folder for the file, or null to keep everything in memory.</param>
    /// <param name="warn">Receives a warning when a damaged file is replaced, or a file cannot be written.</param>
    /// <exception cref="GrainStateFormatException">A database that the configuration names cannot be used.</exception>
    /// <exception cref="OptionException">A section selects a database but has no connection string.</exception>
    /// <exception cref="IOException">The database cannot be reached.</exception>
    public static void Apply(IConfigurationManager configuration, string? dataFolder, Action<string>? warn = null)
    {
        SqliteGrainStorageProvider.AcceptShortName(configuration);
        PreparePostgres(configuration);
        SqliteDatabases.Prepare(configuration, new[] { Clustering, GrainStorage }.Select(configuration.GetSection), section =>
            ConnectionOf(section, configuration));
        if (configuration.GetSection(GrainStorage).Exists())
            return;
        string? file = dataFolder is null ? null : new DataFolder(dataFolder).GrainState;
        if (file is not null && !new GrainStateFile(file).TryPrepare(warn ?? (static _ => { })))
            file = null;
        configuration.AddInMemoryCollection(
            from setting in file is null ? InMemory() : InSqlite(file)
            select KeyValuePair.Create(ConfigurationPath.Combine(GrainStorage, setting.Key), setting.Value));
    }

    /// <summary>Lists the connection strings of the providers that use PostgreSQL.</summary>
    internal static IEnumerable<string> ListPostgresDatabases(IConfiguration configuration) => new[] { Clustering, GrainStorage }
        .Select(configuration.GetSection)
        .Where(static section => section["ProviderType"] == "AdoNet" && section["Invariant"] == Npgsql)
        .Select(section => ConnectionOf(section, configuration))
        .Distinct(StringComparer.Ordinal);

    private static void PreparePostgres(IConfiguration configuration)
    {
        foreach (string database in ListPostgresDatabases(configuration))
        {
            try
            {
                OrleansPostgresSchema.Apply(database);
            }
            catch (NpgsqlException exception)
            {
                using PostgresPool pool = PostgresPool.Acquire(database);
                throw new IOException($"The Orleans database cannot be used: {pool.Explain(exception)}", exception);
            }
            catch (ArgumentException)
            {
                // The original exception's message may contain a password.
                throw new OptionException("The connection string of the Orleans database is invalid.");
            }
        }
    }

    private static string ConnectionOf(IConfigurationSection section, IConfiguration configuration) =>
        section["ConnectionString"] ?? configuration.GetConnectionString(section["ConnectionName"] ?? "")
        ?? throw new OptionException($"{section.Path} needs a connection string: {section.Path}:ConnectionString, "
            + $"or {section.Path}:ConnectionName and ConnectionStrings of that name.");

    private static Dictionary<string, string?> InMemory() => new() { ["ProviderType"] = "Memory" };

    private static Dictionary<string, string?> InSqlite(string file) => new()
    {
        ["ProviderType"] = SqliteGrainStorageProvider.ProviderType,
        ["Invariant"] = SqliteGrainStorageProvider.Invariant,
        ["ConnectionString"] = new SqliteConnectionStringBuilder { DataSource = file }.ConnectionString,
    };
}
