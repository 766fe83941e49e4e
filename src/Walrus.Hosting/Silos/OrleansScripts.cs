using System.Globalization;
using System.Reflection;

namespace Walrus.Hosting.Silos;

/// <summary>
/// The SQL scripts of one kind of database for Orleans' ADO.NET providers. The providers contain no SQL. They read it from the table
/// <c>OrleansQuery</c>, which the schema classes fill.
/// </summary>
/// <param name="database">Folder of the scripts: <c>Sqlite</c> or <c>Postgres</c>.</param>
internal sealed class OrleansScripts(string database)
{
    private const string Extension = ".sql";
    private static readonly Assembly Home = typeof(OrleansScripts).Assembly;

    /// <summary>Returns the script that upgrades the tables from the previous version to <paramref name="version"/>.</summary>
    public string Schema(int version) => Read(string.Create(CultureInfo.InvariantCulture, $"{database}/Schema/{version}{Extension}"));

    /// <summary>The script that adds the membership tables if they are missing.</summary>
    public string Membership => Read($"{database}/Membership{Extension}");

    /// <summary>Returns the queries with the keys by which the providers look them up.</summary>
    public IEnumerable<KeyValuePair<string, string>> Queries() =>
        from folder in new[] { "Common/Queries/", $"{database}/Queries/" }
        from name in Home.GetManifestResourceNames()
        where name.StartsWith(folder, StringComparison.Ordinal)
        select KeyValuePair.Create(name[folder.Length..^Extension.Length], Read(name));

    private static string Read(string name)
    {
        using Stream stream = Home.GetManifestResourceStream(name)
            ?? throw new InvalidOperationException($"The script '{name}' is not embedded in {Home.GetName().Name}.");
        using StreamReader reader = new(stream);
        return reader.ReadToEnd();
    }
}
