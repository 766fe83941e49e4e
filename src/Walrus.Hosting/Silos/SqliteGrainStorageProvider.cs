using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Orleans.Providers;
using Orleans.Storage;
using Walrus.Hosting.Silos;

[assembly: RegisterProvider(SqliteGrainStorageProvider.ProviderType, "GrainStorage", "Silo", typeof(SqliteGrainStorageProvider))]

namespace Walrus.Hosting.Silos;

/// <summary>
/// Stores grain state in a SQLite file with the tables of <see cref="OrleansSqliteSchema"/>. It wraps Orleans' ADO.NET provider to
/// serialize writes and to tolerate file failures. Select it with the <c>ProviderType</c> "Sqlite" and a <c>ConnectionString</c>.
/// </summary>
internal sealed class SqliteGrainStorageProvider : IProviderBuilder<ISiloBuilder>
{
    /// <summary>The provider's name. It has a prefix, because Orleans also offers it to an application's own silos.</summary>
    public const string ProviderType = "Walrus.Sqlite";

    /// <summary>The name of SQLite in Orleans' ADO.NET providers; they load Microsoft.Data.Sqlite.</summary>
    public const string Invariant = "System.Data.SQLite";

    /// <summary>Selects this provider wherever the configuration of one of our silos asks for "Sqlite".</summary>
    public static void AcceptShortName(IConfigurationManager configuration) => configuration.AddInMemoryCollection(
    [
        .. from storage in configuration.GetSection("Orleans:GrainStorage").GetChildren()
           where storage["ProviderType"] == "Sqlite"
           select KeyValuePair.Create($"{storage.Path}:ProviderType", (string?)ProviderType),
    ]);

    /// <inheritdoc/>
    public void Configure(ISiloBuilder builder, string? name, IConfigurationSection configurationSection)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        builder.AddAdoNetGrainStorage(name, options =>
        {
            options.Invariant = Invariant;
            options.ConnectionString = configurationSection["ConnectionString"];
        });
        builder.Services.RemoveAllKeyed<IGrainStorage>(name);
        GrainStateFile file = new(new SqliteConnectionStringBuilder(configurationSection["ConnectionString"]).DataSource);
        builder.Services.AddKeyedSingleton<IGrainStorage>(name, (services, _) => new DerivedGrainStorage(
            new OneWriterGrainStorage(AdoNetGrainStorageFactory.Create(services, name)), file,
            services.GetRequiredService<ILogger<DerivedGrainStorage>>()));
    }
}
