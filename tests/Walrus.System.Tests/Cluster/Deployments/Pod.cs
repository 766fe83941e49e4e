using System.Globalization;
using k8s.Models;

namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>
/// Describes one pod of a StatefulSet as a local process. It has the same arguments and environment, with local ports, addresses and
/// folders substituted.
/// </summary>
internal sealed class Pod
{
    private readonly Dictionary<string, string> _places;

    /// <summary>Creates the pod's volumes and resolves its settings.</summary>
    /// <param name="ordinal">The pod's index in the set.</param>
    /// <param name="settings">The ConfigMaps that the manifests define.</param>
    /// <param name="folder">The folder that contains the secret files and receives the volumes.</param>
    /// <param name="ports">Maps container ports to local ports.</param>
    public Pod(V1StatefulSet set, int ordinal, IEnumerable<V1ConfigMap> settings, string folder, IReadOnlyDictionary<int, int> ports)
    {
        Name = $"{set.Metadata.Name}-{ordinal}";
        Container = set.Spec.Template.Spec.Containers.Single();
        Kustomization secrets = KubernetesFiles.ReadKustomization();
        _places = ports.ToDictionary(static port => $"{port.Key}", static port => $"{port.Value}");
        _places["0.0.0.0"] = "127.0.0.1";
        foreach (V1VolumeMount mount in Container.VolumeMounts)
        {
            string local = Path.Combine(folder, Name, mount.Name);
            _places[mount.MountPath] = local;
            if (set.Spec.Template.Spec.Volumes.SingleOrDefault(volume => volume.Name == mount.Name) is { } volume)
                secrets.Find(volume.Secret?.SecretName ?? volume.ConfigMap.Name).Mount(folder, local);
            else
                Assert.Contains(set.Spec.VolumeClaimTemplates, claim => claim.Metadata.Name == mount.Name);
        }

        Arguments = [.. Container.Args.Select(Exchange)];
        Environment = Container.EnvFrom
            .SelectMany(source => settings.Single(map => map.Metadata.Name == source.ConfigMapRef.Name).Data)
            .Concat(Container.Env.Select(
                variable => KeyValuePair.Create(variable.Name, variable.Value ?? Resolve(variable.ValueFrom, secrets, folder))))
            .ToDictionary(static setting => setting.Key, setting => Exchange(setting.Value));
    }

    public string Name { get; }

    public V1Container Container { get; }

    public IReadOnlyList<string> Arguments { get; }

    public IReadOnlyDictionary<string, string> Environment { get; }

    /// <summary>Returns the local URL that a probe requests.</summary>
    public Uri UrlOf(V1Probe probe) => new($"http://127.0.0.1:{PortOf(probe.HttpGet.Port.Value)}{probe.HttpGet.Path}");

    /// <summary>Returns the local port for a named container port.</summary>
    public int PortOf(string name) => int.Parse(
        _places[$"{Container.Ports.Single(port => port.Name == name).ContainerPort}"], CultureInfo.InvariantCulture);

    private string Resolve(V1EnvVarSource source, Kustomization secrets, string folder) => source switch
    {
        { FieldRef.FieldPath: "metadata.name" } => Name,
        { ResourceFieldRef.Resource: "requests.memory" } => $"{Container.Resources.Requests["memory"].ToInt64()}",
        { FieldRef.FieldPath: "status.podIP" } => "127.0.0.1",
        { SecretKeyRef: { } secret } => secrets.Find(secret.Name).Value(folder, secret.Key),
        _ => throw new NotSupportedException($"A pod of these tests does not know where {Name} gets a variable from."),
    };

    /// <summary>Replaces a port, address, mounted folder, or file in a mounted folder with its local equivalent.</summary>
    private string Exchange(string value)
    {
        if (_places.TryGetValue(value, out string? place))
            return place;
        string? folder = Path.GetDirectoryName(value);
        return folder is not null && _places.TryGetValue(folder, out string? local) ? Path.Combine(local, Path.GetFileName(value)) : value;
    }
}
