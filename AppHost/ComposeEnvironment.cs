using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.DependencyInjection;
using YamlDotNet.Serialization;
using Map = System.Collections.Generic.Dictionary<string, object>;

namespace Walrus.AppHost;

/// <summary>
/// Publishes the application's containers for Docker Compose: the Compose file, a genesis with its keys, and the database's password.
/// Publishing into the same folder again keeps the secrets, and so the network.
/// </summary>
internal sealed partial class ComposeEnvironment(NetworkSettings network) : Resource("compose"), IComputeEnvironmentResource
{
    private const string Database = "postgres", Password = "${POSTGRES_PASSWORD:?is missing from .env}";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public static void Add(IDistributedApplicationBuilder builder, NetworkSettings network)
    {
        ComposeEnvironment compose = new(network);
        builder.AddResource(compose).ExcludeFromManifest()
            .WithPipelineStepFactory("publish-compose", compose.PublishAsync, requiredBy: [WellKnownPipelineSteps.Publish]);
    }

    private async Task PublishAsync(PipelineStepContext context)
    {
        string folder = context.Services.GetRequiredService<IPipelineOutputService>().GetOutputDirectory();
        string secrets = WriteSecrets(folder);
        Map services = [], volumes = [], files = [];
        (services[Database], volumes[Database]) = (DescribeDatabase(), new Map());
        foreach (ContainerResource container in context.Model.Resources.OfType<ContainerResource>())
        {
            string[] own = ["genesis.bin", .. Directory.GetFiles(Path.Combine(secrets, "keys"), $"{container.Name}.*.key").Order().Select(static key => $"keys/{Path.GetFileName(key)}")];
            if (ServesS3(container))
                own = [.. own, "keys/buckets.key"];
            services[container.Name] = await DescribeAsync(container, own, context);
            foreach (ContainerMountAnnotation volume in container.Annotations.OfType<ContainerMountAnnotation>())
                volumes[volume.Source!] = new Map();
            foreach (string secret in own)
            {
                files[Path.GetFileName(secret)] = new { file = $"./secrets/{secret}" };
                // Compose mounts a file with its mode, and the container's user is not its owner. The folder keeps other users of the host out.
                SetMode(Path.Combine(secrets, secret), OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
            }
        }

        string file = Path.Combine(folder, "docker-compose.yaml");
        ISerializer yaml = new SerializerBuilder().WithQuotingNecessaryStrings(quoteYaml1_1Strings: true).DisableAliases().Build();
        await File.WriteAllTextAsync(file, yaml.Serialize(new { services, volumes, secrets = files }), context.CancellationToken);
        context.Summary.Add("Docker Compose", file);
    }

    private string WriteSecrets(string folder)
    {
        string secrets = Directory.CreateDirectory(Path.Combine(folder, "secrets")).FullName;
        SetMode(secrets, OwnerOnly | UnixFileMode.UserExecute);
        File.WriteAllText(Path.Combine(secrets, ".gitignore"), "*\n");
        NetworkFolder.Prepare(network with { Data = secrets });
        string variables = Path.Combine(folder, ".env"), draft = Path.Combine(secrets, ".env");
        string kept = File.Exists(variables) ? File.ReadAllText(variables) : network.Topology == Topology.Azure ? "TABLES=\nBLOBS=\n" : "";
        if (!kept.Contains("POSTGRES_PASSWORD", StringComparison.Ordinal))
        {
            File.WriteAllText(draft, $"POSTGRES_PASSWORD={RandomNumberGenerator.GetHexString(48)}\n{kept}");
            SetMode(draft, OwnerOnly);
            File.Move(draft, variables, overwrite: true);
        }

        return secrets;
    }

    private async Task<Map> DescribeAsync(ContainerResource container, string[] secrets, PipelineStepContext context)
    {
        IExecutionConfigurationResult configuration = await ExecutionConfigurationBuilder.Create(container).WithArgumentsConfig().WithEnvironmentVariablesConfig()
            .BuildAsync(context.ExecutionContext, context.Logger, context.CancellationToken);
        if (configuration.Exception is { } failure)
            throw new DistributedApplicationException($"The settings of {container.Name} cannot be published.", failure);
        Dictionary<string, int?> ports = container.ResolveEndpoints().ToDictionary(static port => port.Endpoint.Name, static port => port.TargetPort.Value);
        IEnumerable<string> awaited = container.Annotations.OfType<WaitAnnotation>().Select(static wait => wait.Resource.Name);
        if (network.Topology == Topology.Postgres || ServesS3(container))
            awaited = awaited.Append(Database);
        Map service = new()
        {
            ["image"] = network.Image,
            ["restart"] = "unless-stopped",
            ["stop_grace_period"] = "60s",
            ["command"] = configuration.Arguments.Select(argument => Resolve(argument.Value, ports)),
            ["environment"] = configuration.EnvironmentVariables.ToDictionary(static variable => variable.Key, variable => Resolve(variable.Value, ports)),
            ["volumes"] = container.Annotations.OfType<ContainerMountAnnotation>().Select(static volume => $"{volume.Source}:{volume.Target}"),
            ["secrets"] = secrets.Select(secret => new { source = Path.GetFileName(secret), target = network.In(secret) }),
            ["depends_on"] = awaited.ToDictionary(static name => name, static _ => new { condition = "service_healthy" }),
            // The image has bash, but neither curl nor wget.
            ["healthcheck"] = HealthCheck("bash", "-c", $@"exec 3<>/dev/tcp/127.0.0.1/{ports["http"]} && printf 'GET /health HTTP/1.0\r\n\r\n' >&3 && head -1 <&3 | grep -q ' 200 '"),
        };
        // The gateway pays for every store and the dashboard has no login, so all ports start out on loopback.
        if (ports.ContainsKey("dashboard"))
            service["ports"] = new[] { Expose("http", "${GATEWAY_BIND:-127.0.0.1}"), Expose("dashboard", "127.0.0.1"), Expose("s3", "${S3_BIND:-127.0.0.1}") };
        return service;

        string Expose(string endpoint, string address) => $"{address}:{ports[endpoint]}:{ports[endpoint]}";
    }

    private static bool ServesS3(ContainerResource container) => container.GetEndpoint("s3").Exists;

    private Map DescribeDatabase() => new()
    {
        ["image"] = "postgres:17",
        ["restart"] = "unless-stopped",
        ["command"] = new[] { "-c", $"max_connections={30 * (network.Nodes + 2)}" },
        ["environment"] = new Map { ["POSTGRES_DB"] = "walrus", ["POSTGRES_PASSWORD"] = Password },
        ["volumes"] = new[] { $"{Database}:/var/lib/postgresql/data" },
        ["healthcheck"] = HealthCheck("pg_isready", "--host", "127.0.0.1", "--username", "postgres"),
    };

    private static object HealthCheck(params string[] command) =>
        new { test = command.Prepend("CMD"), interval = "5s", timeout = "5s", retries = 6, start_period = "120s" };

    /// <summary>Replaces the expressions of Aspire's manifest with their values under Compose.</summary>
    private static string Resolve(string text, Dictionary<string, int?> ports) => ManifestExpression().Replace(text, match => match.Groups[1].Value.Split('.') switch
    {
        ["walrusdb" or "s3db", "connectionString"] => $"Host={Database};Username=postgres;Password={Password};Database=walrus;Maximum Pool Size=10",
        [string name, "connectionString"] => $"${{{name.ToUpperInvariant()}:?is missing from .env}}",
        [_, "bindings", string endpoint, "targetPort"] => $"{ports[endpoint]}",
        _ => throw new DistributedApplicationException($"{match.Value} has no value under Docker Compose."),
    });

    private static void SetMode(string path, UnixFileMode mode)
    {
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, mode);
    }

    [GeneratedRegex(@"\{([\w.-]+)\}")]
    private static partial Regex ManifestExpression();
}
