using System.Net;
using Microsoft.Extensions.Configuration;
using Walrus.Client.Founding;
using Walrus.Core.Parameters;
using Walrus.Dashboard;
using Walrus.Gateway;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Authentication;
using Walrus.Gateway.Payments;
using Walrus.Hosting.Nodes;
using Walrus.Node;
using Walrus.Node.Pending;
using Walrus.S3;

namespace Walrus.Hosting.Options;

/// <summary>Turns configuration into <see cref="ServerOptions"/>: one line for each option, in the record of its role.</summary>
internal static class OptionParser
{
    public static ServerOptions Parse(IConfiguration configuration)
    {
        OptionReader read = new(configuration);
        ServerRoles roles = ReadRoles(read);
        IPAddress bind = read.Address("bind", IPAddress.Loopback);
        string data = read.Text("data") ?? "./data";
        string? folder = data == "memory" ? null : Path.GetFullPath(data);
        StorageKind kept = folder is null ? StorageKind.Memory : StorageKind.Local;
        StorageKind slivers = read.OneOf("slivers", kept, ("local", StorageKind.Local), ("azure", StorageKind.Azure), ("memory", StorageKind.Memory));
        GatewaySettings gateway = ReadGateway(read);
        return new ServerOptions
        {
            Roles = roles,
            DataFolder = folder,
            Nodes = read.Number("nodes", 1, 150),
            Shards = read.Number("shards", RedStuffParameters.MinShards, RedStuffParameters.MaxShards),
            Epoch = read.Duration("epoch", TimeSpan.FromMilliseconds(500)),
            GatewayPort = read.Number("gateway-port", 1, 65535) ?? 31415,
            DashboardPort = read.Number("dashboard-port", 1, 65535),
            DashboardUrl = read.Url("dashboard-url"),
            NodeBasePort = read.Number("node-base-port", 1, 65535) ?? 9185,
            NodePort = read.Number("node-port", 1, 65535),
            Bind = bind,
            NodeName = read.Text("node-name"),
            NodeIndex = read.Number("node-index", 0, 149),
            Account = read.Text("account") ?? NetworkFounder.GatewayAccount,
            IsCluster = OrleansDefaults.IsCluster(configuration),
            Ledger = read.Url("ledger"),
            PublicUrl = read.Url("public-url"),
            KeysFolder = read.Text("keys") ?? (folder is null ? null : Path.Combine(folder, "keys")),
            GenesisFile = read.Text("genesis"),
            Journal = read.OneOf(
                "journal", kept, ("local", StorageKind.Local), ("postgres", StorageKind.Postgres), ("azure", StorageKind.Azure), ("memory", StorageKind.Memory)),
            LedgerFolder = read.Text("ledger-folder") is { } ledger ? Path.GetFullPath(ledger) : null,
            LedgerWasRestored = read.Flag("ledger-was-restored", fallback: false),
            Slivers = slivers,
            PostgresConnection = configuration.GetConnectionString(ServerOptions.PostgresName),
            AzureConnection = configuration.GetConnectionString(ServerOptions.AzureName),
            ReadBatch = read.Size("read-batch") ?? (long)new SettlementOptions().BatchBytes,
            AdminTokenFile = read.Text("admin-token-file"),
            Seed = read.Seed("seed"),
            Dev = read.Flag("dev", IPAddress.IsLoopback(bind) && ServerOptions.HostsNetwork(roles)),
            GatewaySettings = gateway,
            NodeSettings = ReadNodes(read, slivers),
            S3Settings = ReadS3(read),
            S3Port = read.Number("s3-port", 1, 65535),
            S3Url = read.Url("s3-url"),
            S3Connection = configuration.GetConnectionString(ServerOptions.S3Name),
            DashboardOptions = new DashboardOptions(GatewayPort: null)
            {
                Gateway = read.Url("gateway-url"),
                // A gateway in another process may require tokens.
                TakesToken = gateway.Tokens is not null || !roles.HasFlag(ServerRoles.Gateway),
            },
        };
    }

    private static NodeSettings ReadNodes(OptionReader read, StorageKind slivers)
    {
        long scrubRate = read.Size("scrub-rate", min: 0) ?? (slivers == StorageKind.Local ? ScrubPlan.DefaultBytesPerSecond : 0);
        return new NodeSettings
        {
            Scrub = scrubRate > 0 ? new ScrubPlan(scrubRate) : null,
            Pending = new PendingUploadOptions { Retention = read.Duration("pending-retention", TimeSpan.Zero) ?? TimeSpan.Zero },
        };
    }

    private static S3Settings ReadS3(OptionReader read)
    {
        S3Settings defaults = new();
        S3Settings settings = new()
        {
            Domains = read.Text("s3-domain")?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? defaults.Domains,
            Region = Word("s3-region") ?? defaults.Region,
            InlineBytes = read.Size("s3-inline", min: 0) ?? defaults.InlineBytes,
            RootKey = (Word("s3-access-key"), read.Text("s3-secret-key")) switch
            {
                (null, null) => null,
                (null, _) or (_, null) => throw new OptionException("--s3-access-key and --s3-secret-key: give both, or neither."),
                (string id, string secret) when secret.Length >= 8 && !secret.Any(char.IsControl) => new S3Credentials(id, secret),
                _ => throw new OptionException("--s3-secret-key: expected one line of at least 8 characters."),
            },
        };
        if (settings.Domains.FirstOrDefault(static domain => Uri.CheckHostName(domain) != UriHostNameType.Dns) is { } wrong)
            throw OptionReader.Wrong("s3-domain", wrong, "a host name such as s3.example.com");
        return settings.InlineBytes <= S3Settings.MaxInlineBytes ? settings : throw OptionReader.Wrong("s3-inline", read.Text("s3-inline")!, "at most 256KiB");

        // It becomes a field of the Authorization header.
        string? Word(string name) => read.Text(name) is { } text && text.Any(static letter => letter is <= ' ' or > '~' or '/' or ',')
            ? throw OptionReader.Wrong(name, text, "ASCII without spaces, commas and slashes")
            : read.Text(name);
    }

    private static GatewaySettings ReadGateway(OptionReader read) => new()
    {
        MaxBodySize = read.Size("max-body-size"),
        EncodeMemory = read.Size("encode-memory") ?? new GatewaySettings().EncodeMemory,
        Limits = ReadLimits(read),
        Reading = ReadReading(read),
        Tokens = ReadTokens(read),
        BurnsAfterStore = read.Flag("burn-after-store", fallback: false),
    };

    private static GatewayLimits ReadLimits(OptionReader read)
    {
        GatewayLimits defaults = new();
        return new GatewayLimits
        {
            Uploads = read.Number("max-uploads", 1, 100_000) ?? defaults.Uploads,
            Stores = read.Number("max-stores", 1, 10_000) ?? defaults.Stores,
            SpoolBytes = read.Size("spool-size", min: 64 << 20) ?? defaults.SpoolBytes,
            UploadSilence = read.Duration("upload-silence", TimeSpan.FromSeconds(1)) ?? defaults.UploadSilence,
            BatchWait = read.Duration("batch-wait", TimeSpan.Zero) ?? defaults.BatchWait,
            Connections = read.Number("max-connections", 1, 1_000_000) ?? defaults.Connections,
            RetryAfter = read.Duration("retry-after", TimeSpan.FromSeconds(1)) ?? defaults.RetryAfter,
        };
    }

    private static ReadingOptions ReadReading(OptionReader read)
    {
        ReadingOptions defaults = new();
        return new ReadingOptions
        {
            MaxBlobSize = read.Size("max-blob-size"),
            Reads = read.Number("max-reads", 1, 1_000_000) ?? defaults.Reads,
            Blocklist = ReadBlocklist(read),
            AllowedHeaders = read.Text("allowed-headers")?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? defaults.AllowedHeaders,
            SendsAllQuiltTags = read.Flag("allow-quilt-patch-tags-in-response", fallback: false),
        };
    }

    private static string? ReadBlocklist(OptionReader read)
    {
        if (read.Text("blocklist") is not { } file)
            return null;
        try
        {
            Blocklist.Read(file);
            return Path.GetFullPath(file);
        }
        catch (Exception unreadable) when (unreadable is FormatException or IOException or UnauthorizedAccessException)
        {
            throw new OptionException($"--blocklist {file}: {unreadable.Message}");
        }
    }

    private static ServerRoles ReadRoles(OptionReader read)
    {
        string text = read.Text("roles") ?? "all";
        ServerRoles roles = 0;
        foreach (string word in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            roles |= word switch
            {
                "all" => ServerRoles.All,
                "node" => ServerRoles.Node,
                "gateway" => ServerRoles.Gateway,
                "dashboard" => ServerRoles.Dashboard,
                "s3" => ServerRoles.S3,
                _ => throw OptionReader.Wrong("roles", text, "a comma list of node, gateway, dashboard, s3, or all"),
            };
        }

        return roles == 0 ? throw OptionReader.Wrong("roles", text, "at least one role") : roles;
    }

    /// <summary>Rules for upload tokens; null when no option asks for them. Errors never show the secret.</summary>
    private static TokenOptions? ReadTokens(OptionReader read)
    {
        TokenAlgorithm algorithm = read.OneOf("jwt-algorithm", TokenAlgorithm.HS256, [.. Enum.GetValues<TokenAlgorithm>().Select(static value => (value.ToString(), value))]);
        int seconds = read.Number("jwt-expiring-sec", 0, int.MaxValue) ?? 0;
        bool verifies = read.Flag("jwt-verify-upload", fallback: false);
        string? secret = read.Text("jwt-decode-secret");
        if (secret is null && seconds == 0 && !verifies)
            return null;
        return new TokenOptions { Key = secret is null ? null : ParseKey(algorithm, secret), ExpiringSeconds = (ulong)seconds, VerifiesUpload = verifies };
    }

    private static TokenKey ParseKey(TokenAlgorithm algorithm, string secret)
    {
        try
        {
            return TokenKey.Parse(algorithm, secret);
        }
        catch (FormatException wrong)
        {
            throw new OptionException($"--jwt-decode-secret: {wrong.Message}.");
        }
    }
}
