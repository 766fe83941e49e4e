using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Metadata;
using Orleans.Serialization.TypeSystem;

namespace Walrus.Runtime.Placement;

/// <summary>
/// Names one of our grain classes. Orleans loads the grains of every referenced assembly into every silo, and refuses two with one name. So
/// in an application's silo, the name has a prefix. In ours, <see cref="GrainNames"/> leaves it out.
/// </summary>
/// <param name="name">The name in stored state and in calls between releases. It must never change.</param>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class WalrusGrainAttribute(string name) : Attribute, IGrainTypeProviderAttribute
{
    public string Name => name;

    public GrainType GetGrainType(IServiceProvider services, Type type) => GrainType.Create($"walrus.{name}");
}

/// <summary>
/// Names the grains in our own silos. Ours get their released names, and an application's grain that has one of those names gets a prefix.
/// </summary>
internal sealed class GrainNames(IOptions<GrainTypeOptions> grains, TypeConverter converter, IServiceProvider services) : IGrainTypeProvider
{
    private readonly HashSet<GrainType> _released = [.. grains.Value.Classes.Select(FindName).OfType<string>().Select(GrainType.Create)];
    private readonly GrainTypeResolver _usual = new([new AttributeGrainTypeProvider(services)], converter);

    /// <summary>Adds this provider before the one that reads attributes, because Orleans takes the first answer.</summary>
    public static void AddTo(IServiceCollection services) =>
        services.Insert(0, ServiceDescriptor.Singleton<IGrainTypeProvider, GrainNames>());

    public bool TryGetGrainType(Type type, out GrainType grainType)
    {
        if (FindName(type) is { } name)
        {
            grainType = GrainType.Create(name);
            return true;
        }

        GrainType usual = _usual.GetGrainType(type);
        grainType = GrainType.Create($"application.{usual}");
        return _released.Contains(usual);
    }

    private static string? FindName(Type type) =>
        type.GetCustomAttributes(inherit: false).OfType<WalrusGrainAttribute>().SingleOrDefault()?.Name;
}
