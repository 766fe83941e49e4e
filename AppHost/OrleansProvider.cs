using Aspire.Hosting.Orleans;

namespace Walrus.AppHost;

/// <summary>
/// Configures an Orleans provider through the settings that its package reads. Aspire has built-in support only for providers that take a
/// service key.
/// </summary>
/// <param name="type">The name of the provider.</param>
/// <param name="database">The connection string that the settings refer to.</param>
internal sealed class OrleansProvider(string type, IResourceBuilder<IResourceWithConnectionString>? database = null)
    : IProviderConfiguration
{
    private readonly Dictionary<string, string> _settings = new() { ["ProviderType"] = type };

    /// <summary>Sets a value in the provider's configuration section.</summary>
    public string this[string name]
    {
        set => _settings[name] = value;
    }

    public void ConfigureResource<T>(IResourceBuilder<T> resourceBuilder, string configurationSectionName)
        where T : IResourceWithEnvironment
    {
        string section = configurationSectionName.Replace(":", "__", StringComparison.Ordinal);
        foreach ((string name, string value) in _settings)
            resourceBuilder.WithEnvironment($"Orleans__{section}__{name}", value);
        if (database is not null)
            resourceBuilder.WithReference(database);
    }
}
