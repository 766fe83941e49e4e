using System.Net;
using Microsoft.Extensions.Configuration;
using Walrus.Dashboard;
using Walrus.Gateway;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Authentication;
using Walrus.Gateway.Http;
using Walrus.Gateway.Websites;
using Walrus.Hosting.Files;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Silos;
using Walrus.Ledger.Founding;
using Walrus.Node;
using Walrus.Node.Healing;
using Walrus.Node.Pending;
using Walrus.Runtime.Replication.Pruning;
using Walrus.S3;
using Walrus.S3.Model;

namespace Walrus.Hosting.Options;

/// <summary>
/// Converts the options of <see cref="OptionTable"/> into each role's settings, and chooses the defaults that depend on other options.
/// </summary>
internal sealed class OptionParser(IConfiguration configuration)
{
    public ServerOptions Parse()
    {
        ServerRoles roles = Get(OptionTable.Roles);
        ClusterSecret? secret = Get(OptionTable.ClusterSecret);
        IPAddress bind = Get(OptionTable.Bind) ?? IPAddress.Loopback;
        string? folder = Get(OptionTable.Data) is not "memory" and var data ? Path.GetFullPath(data) : null;
        StorageKind kept = folder is null ? StorageKind.Memory : StorageKind.Local;
        StorageKind slivers = Get(OptionTable.Slivers) ?? kept;
        bool isDevelopment = Get(OptionTable.Dev) ?? (SuitsDevelopment(roles) && ServerMode.AllowsDevelopment(folder));
        GatewaySettings gateway = ReadGateway(isDevelopment);
        ServerOptions options = new()
        {
            Roles = roles,
            DataFolder = folder,
            Nodes = Get(OptionTable.Nodes),
            Shards = Get(OptionTable.Shards),
            Epoch = Get(OptionTable.Epoch),
            GatewayPort = Get(OptionTable.GatewayPort),
            NodeBasePort = Get(OptionTable.NodeBasePort),
            NodePort = Get(OptionTable.NodePort),
            Bind = bind,
            Tls = new AccessOptions(configuration).ReadTls(roles),
            IsBindGiven = Get(OptionTable.Bind) is not null,
            ClusterSecret = secret,
            ClusterAddress = secret is null ? null : ReadClusterAddress(),
            Capacity = Get(OptionTable.Capacity),
            NodeName = Get(OptionTable.NodeName),
            NodeIndex = Get(OptionTable.NodeIndex),
            Account = Get(OptionTable.Account),
            IsCluster = secret is not null || OrleansDefaults.IsCluster(configuration),
            Ledger = Get(OptionTable.Ledger)?[0],
            MoreLedgerUrls = Get(OptionTable.Ledger)?[1..] ?? [],
            FollowsAnyClock = Get(OptionTable.Dev) == true,
            Peers = Get(OptionTable.Peers),
            RefusesSnapshots = !(Get(OptionTable.JoinFromSnapshot) ?? Get(OptionTable.JournalSize) != JournalLimit.None),
            JoinsFromSnapshot = Get(OptionTable.JoinFromSnapshot) ?? (roles == ServerRoles.Node || Get(OptionTable.Ledger) is null),
            ClockCatchUp = Get(OptionTable.ClockCatchUp),
            PublicUrl = Get(OptionTable.PublicUrl),
            NodeTls = Get(OptionTable.NodeTls),
            KeysFolder = Get(OptionTable.Keys) ?? (folder is null ? null : new DataFolder(folder).Keys),
            GenesisFile = Get(OptionTable.Genesis),
            Journal = Get(OptionTable.Journal) ?? (secret is null ? kept : StorageKind.Postgres),
            LedgerFolder = Get(OptionTable.LedgerFolder) is { } ledger ? Path.GetFullPath(ledger) : null,
            LedgerWasRestored = Get(OptionTable.LedgerWasRestored),
            TakesOver = Get(OptionTable.TakeOver),
            Slivers = slivers,
            Disks = Get(OptionTable.Disks)?.SelectMany(DiskPatterns.Expand).Select(DiskFolders.Normalize).ToArray(),
            DisksWereReplaced = Get(OptionTable.DisksWereReplaced),
            KeysOnDisks = Get(OptionTable.KeysOnDisks),
            PostgresConnection = configuration.GetConnectionString(ServerOptions.PostgresName),
            PostgresStandby = Get(OptionTable.PostgresStandby) ?? PostgresStandbyMode.Auto,
            AzureConnection = configuration.GetConnectionString(ServerOptions.AzureName),
            AzureSettings = AzureSettings.Read(configuration),
            FeeBudget = Get(OptionTable.FeeBudget),
            ReadBatch = Get(OptionTable.ReadBatch),
            AdminTokenFile = Get(OptionTable.AdminTokenFile),
            Seed = Get(OptionTable.Seed),
            Dev = isDevelopment,
            ConvertsToDev = Get(OptionTable.ConvertToDev),
            GatewaySettings = gateway,
            NodeSettings = ReadNodes(slivers),
            Keeper = KeeperOptions.Read(configuration, roles),
            S3Settings = ReadS3(),
            S3Refill = Get(OptionTable.S3Refill),
            S3BucketMetrics = Get(OptionTable.S3BucketMetrics),
            S3Connection = configuration.GetConnectionString(ServerOptions.S3Name),
            DashboardOptions = ReadDashboard(roles, gateway),
        };
        return AddS3AndDashboardAddresses(AddProcessSettings(options));
    }

    private T Get<T>(TypedOption<T> option) => option.From(configuration);

    private ServerOptions AddProcessSettings(ServerOptions options) => options with
    {
        Memory = Get(OptionTable.Memory),
        EventLogSize = Get(OptionTable.EventLogSize),
        JournalSize = Get(OptionTable.JournalSize),
        Drain = Get(OptionTable.Drain),
        TracesAll = Get(OptionTable.TraceAll),
        NotifyUrl = Get(OptionTable.NotifyUrl),
    };

    private ServerOptions AddS3AndDashboardAddresses(ServerOptions options) => options with
    {
        S3Bind = Get(OptionTable.S3Bind),
        S3Port = Get(OptionTable.S3Port),
        S3Url = Get(OptionTable.S3Url),
        DashboardBind = Get(OptionTable.DashboardBind),
        DashboardPort = Get(OptionTable.DashboardPort),
        DashboardUrl = Get(OptionTable.DashboardUrl),
    };

    private bool SuitsDevelopment(ServerRoles roles)
    {
        IPAddress?[] given = [Get(OptionTable.Bind), Get(OptionTable.S3Bind), Get(OptionTable.DashboardBind)];
        bool isLocal = Get(OptionTable.ClusterSecret) is null && given.OfType<IPAddress>().All(IPAddress.IsLoopback);
        Uri?[] urls = [Get(OptionTable.GatewayUrl), Get(OptionTable.S3Url), Get(OptionTable.DashboardUrl)];
        bool hasProxy = Get(OptionTable.Proxies) is not null || urls.Any(static url => url is { IsLoopback: false });
        return isLocal && !hasProxy && ServerOptions.HostsNetwork(roles);
    }

    private IPAddress? ReadClusterAddress()
    {
        if (configuration[ImpliedSettings.AddressKey] is { Length: > 0 } text)
            return ValueFormats.Address.TryParse(text)
                ?? throw new OptionException($"{ImpliedSettings.AddressKey} {text}: expected an IP address.");
        return Get(OptionTable.Bind) is { } bind && !bind.Equals(IPAddress.Any) && !bind.Equals(IPAddress.IPv6Any) ? bind : null;
    }

    private NodeSettings ReadNodes(StorageKind slivers)
    {
        ScrubPlan? scrub = Get(OptionTable.ScrubRate) switch
        {
            null when slivers == StorageKind.Local => ScrubPlan.Default,
            > 0 and long rate => new ScrubPlan(rate),
            _ => null,
        };
        return new NodeSettings
        {
            Scrub = scrub,
            Pending = new PendingUploadOptions { Retention = Get(OptionTable.PendingRetention) },
        };
    }

    private DashboardOptions ReadDashboard(ServerRoles roles, GatewaySettings gateway) => new(GatewayPort: null)
    {
        Gateway = Get(OptionTable.GatewayUrl),
        SignIn = new AccessOptions(configuration).ReadSignIn(),
        // A gateway in another process may require tokens.
        TakesToken = gateway.Tokens is not null || !roles.HasFlag(ServerRoles.Gateway),
    };

    private S3Settings ReadS3() => new()
    {
        Domains = ReadS3Domains(),
        IgnoresPublicAcls = Get(OptionTable.S3IgnorePublicAcls),
        RequestLog = Get(OptionTable.S3RequestLog) is { } file ? Path.GetFullPath(file) : null,
        Region = Get(OptionTable.S3Region),
        Buckets = Get(OptionTable.S3Buckets) ?? [],
        Keys = DeclaredKeyOptions.Read(configuration),
        Webhooks = WebhookOptions.Read(configuration),
        Encoding = Get(OptionTable.S3Encoding) ?? BucketEncoding.Full,
        Undo = Get(OptionTable.S3Undo) ?? TimeSpan.Zero,
        HasStrictUndo = Get(OptionTable.S3StrictUndo),
        InlineBytes = Get(OptionTable.S3Inline),
        InlinesLoneFiles = Get(OptionTable.S3LoneFiles) is true && Get(OptionTable.S3Inline) > 0,
        Day = Get(OptionTable.S3Day),
        RootKey = (Get(OptionTable.S3AccessKey), Get(OptionTable.S3SecretKey)) switch
        {
            (null, null) => null,
            (string id, string secret) => new S3Credentials(id, secret),
            _ => throw new OptionException("--s3-access-key and --s3-secret-key: give both, or neither."),
        },
    };

    /// <summary>Adds the endpoint's own name if it is below one of the domains, where it would be taken for a bucket.</summary>
    private IReadOnlyList<string> ReadS3Domains()
    {
        IReadOnlyList<string> domains = Get(OptionTable.S3Domain);
        string? own = Get(OptionTable.S3Url)?.IdnHost;
        bool isBelowDomain = domains.Any(domain => own?.EndsWith($".{domain}", StringComparison.OrdinalIgnoreCase) == true);
        return isBelowDomain ? [.. domains, own!] : domains;
    }

    private GatewaySettings ReadGateway(bool isDevelopment) => new()
    {
        MaxBodySize = Get(OptionTable.MaxBodySize),
        ConfiguredEncodeMemory = Get(OptionTable.EncodeMemory),
        Limits = new GatewayLimits
        {
            Uploads = Get(OptionTable.MaxUploads),
            Stores = Get(OptionTable.MaxStores),
            SpoolBytes = Get(OptionTable.SpoolSize),
            UploadSilence = Get(OptionTable.UploadSilence),
            BatchWait = Get(OptionTable.BatchWait),
            Connections = Get(OptionTable.MaxConnections),
            RetryAfter = Get(OptionTable.RetryAfter),
        },
        Reading = new ReadingOptions
        {
            MaxBlobSize = Get(OptionTable.MaxBlobSize),
            Reads = Get(OptionTable.MaxReads),
            Blocklist = ReadBlocklist(),
            AllowedHeaders = Get(OptionTable.AllowedHeaders),
            SendsAllQuiltTags = Get(OptionTable.AllowQuiltTags),
        },
        Tokens = ReadTokens(),
        IsOpen = Get(OptionTable.OpenGateway) ?? isDevelopment,
        Proxies = Get(OptionTable.Proxies) ?? TrustedProxies.None,
        Sites = ReadSiteHosts(),
        BurnsAfterStore = Get(OptionTable.BurnAfterStore),
    };

    private SiteHosts ReadSiteHosts() => new(Get(OptionTable.SitesDomain), Get(OptionTable.SiteNames) ?? SiteHosts.Default.Names)
    {
        GatewayUrl = Get(OptionTable.GatewayUrl),
    };

    private string? ReadBlocklist()
    {
        if (Get(OptionTable.Blocklist) is not { } file)
            return null;
        try
        {
            Blocklist.Read(file, ReadSiteHosts());
            return Path.GetFullPath(file);
        }
        catch (Exception ex) when (ex is FormatException or IOException or UnauthorizedAccessException)
        {
            throw new OptionException($"--blocklist {file}: {ex.Message}");
        }
    }

    /// <summary>
    /// Reads the rules for upload tokens, or returns null if no option enables tokens. Error messages never include the secret.
    /// </summary>
    private TokenOptions? ReadTokens()
    {
        TokenAlgorithm algorithm = Get(OptionTable.JwtAlgorithm);
        int seconds = Get(OptionTable.JwtExpiringSec);
        bool verifies = Get(OptionTable.JwtVerifyUpload);
        string? secret = Get(OptionTable.JwtDecodeSecret);
        if (secret is null && seconds == 0 && !verifies)
            return null;
        try
        {
            TokenKey? key = secret is null ? null : TokenKey.Parse(algorithm, secret);
            return new TokenOptions { Key = key, ExpiringSeconds = (ulong)seconds };
        }
        catch (FormatException exception)
        {
            throw new OptionException($"--jwt-decode-secret: {exception.Message}.");
        }
    }
}
