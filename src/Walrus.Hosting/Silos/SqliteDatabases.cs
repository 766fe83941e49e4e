using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Configuration;
using Walrus.Core.Files;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Silos;

/// <summary>
/// Prepares SQLite files that are configured for Orleans like any other database: with the provider <c>AdoNet</c>, the invariant
/// <c>Microsoft.Data.Sqlite</c> and a connection string. Processes on one machine can use such a file for cluster membership.
/// </summary>
internal static class SqliteDatabases
{
    /// <summary>The provider's invariant name, which matches its package name.</summary>
    private const string Invariant = "Microsoft.Data.Sqlite";

    private static readonly OrleansScripts Scripts = new("Sqlite");

    /// <summary>Creates or upgrades the SQLite files of these sections.</summary>
    /// <exception cref="GrainStateFormatException">A file has a newer schema version, or is not a grain state file.</exception>
    /// <exception cref="OptionException">A connection string names no file.</exception>
    /// <exception cref="IOException">A file cannot be written.</exception>
    public static void Prepare(
        IConfigurationManager configuration, IEnumerable<IConfigurationSection> sections, Func<IConfigurationSection, string> connectionOf)
    {
        foreach (IConfigurationSection section in sections.Where(IsSqlite).ToList())
        {
            Prepare(section, connectionOf(section));
            // Orleans identifies SQLite by the name of an older package.
            configuration.AddInMemoryCollection(
                [KeyValuePair.Create($"{section.Path}:Invariant", (string?)SqliteGrainStorageProvider.Invariant)]);
        }
    }

    private static bool IsSqlite(IConfigurationSection section) => section["ProviderType"] == SqliteGrainStorageProvider.ProviderType
        || (section["ProviderType"] == "AdoNet" && section["Invariant"] is Invariant or SqliteGrainStorageProvider.Invariant);

    private static void Prepare(IConfigurationSection section, string connectionString)
    {
        string file = FileOf(section, connectionString);
        try
        {
            DurableFile.CreateFolder(Path.GetDirectoryName(Path.GetFullPath(file))!);
            OrleansSqliteSchema.Apply(connectionString);
            AddMembership(connectionString);
        }
        catch (Exception ex) when (ex is SqliteException or UnauthorizedAccessException)
        {
            throw new IOException($"{section.Path}: cannot use the SQLite file '{file}': {ex.Message}", ex);
        }
    }

    private static string FileOf(IConfigurationSection section, string connectionString)
    {
        try
        {
            if (new SqliteConnectionStringBuilder(connectionString).DataSource is { Length: > 0 } file and not ":memory:")
                return file;
        }
        catch (ArgumentException exception)
        {
            throw new OptionException($"{section.Path}: invalid connection string for SQLite: {exception.Message}");
        }

        throw new OptionException($"{section.Path}: the connection string names no file: expected 'Data Source=FILE'.");
    }

    /// <summary>
    /// Adds the membership tables only to files that need them. The schema version is unchanged, so older releases can still read the
    /// files.
    /// </summary>
    private static void AddMembership(string connectionString)
    {
        using SqliteConnection connection = new(connectionString);
        connection.Open();
        using SqliteTransaction transaction = connection.BeginTransaction(deferred: false);
        using SqliteCommand command = connection.CreateCommand();
        command.CommandText = Scripts.Membership;
        command.ExecuteNonQuery();
        transaction.Commit();
    }
}
