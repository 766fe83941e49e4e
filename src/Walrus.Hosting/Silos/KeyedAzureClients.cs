using Azure.Storage.Blobs;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Silos;

/// <summary>
/// Registers the clients that Orleans' Azure providers require. Aspire identifies each client by a key, such as
/// <c>Orleans:Clustering:ServiceKey</c>, and puts its address in <c>ConnectionStrings:KEY</c>.
/// </summary>
internal static class KeyedAzureClients
{
    /// <summary>Registers one client for each key in the section <c>Orleans</c>.</summary>
    /// <exception cref="OptionException">A key has no connection string.</exception>
    public static void Add(IHostApplicationBuilder builder, AzureSettings azure)
    {
        IEnumerable<(string ProviderType, string ServiceKey)> providers =
            from setting in builder.Configuration.GetSection("Orleans").AsEnumerable()
            where setting.Value is not null && setting.Key.EndsWith(":ServiceKey", StringComparison.OrdinalIgnoreCase)
            let section = setting.Key[..setting.Key.LastIndexOf(':')]
            select (builder.Configuration[section + ":ProviderType"] ?? "", setting.Value);
        foreach ((string providerType, string serviceKey) in providers.Distinct())
            Add(builder, providerType, serviceKey, azure.Access.Value);
    }

    /// <summary>Registers one client. This is a separate method so that a server without Azure does not load the Azure libraries.</summary>
    private static void Add(IHostApplicationBuilder builder, string providerType, string serviceKey, AzureAccess access)
    {
        if (providerType == "AzureBlobStorage")
            Add(builder, serviceKey, connection => access.ConnectToBlobs(connection, new BlobClientOptions()));
        else if (providerType == "AzureTableStorage")
            Add(builder, serviceKey, access.ConnectToTables);
    }

    private static void Add<TClient>(IHostApplicationBuilder builder, string key, Func<string, TClient> connect) where TClient : class
    {
        string connection = builder.Configuration.GetConnectionString(key)
            ?? throw new OptionException($"Orleans names the service '{key}', but there is no ConnectionStrings:{key}.");
        builder.Services.AddKeyedSingleton(key, (_, _) => connect(connection));
    }
}
