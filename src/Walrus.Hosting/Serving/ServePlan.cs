using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Microsoft.Extensions.Configuration;
using Walrus.Client.Files;
using Walrus.Client.Text;
using Walrus.Hosting.Files;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;
using Walrus.Hosting.Recovery.Copies;
using Walrus.Hosting.Tls;
using Walrus.Ledger.Releases;
using Walrus.S3;
using Walrus.Storage.Devices;

namespace Walrus.Hosting.Serving;

/// <summary>
/// Resolves the options of <c>walrus serve</c>, without writing anything. The sources, in order of precedence, are the command line, the
/// environment, the saved settings, and the defaults of this class.
/// </summary>
internal sealed class ServePlan(ServeRequest request, IConfigurationManager configuration, TimeProvider time)
{
    private const string SelfSignedOption = "self-signed";

    // With fewer nodes than this, a compact blob cannot survive the failure of any node.
    private const int NodesForCompact = 4;

    // From this many disks on, compact blobs survive the failure of four.
    private const int DisksForCompact = 13;

    /// <summary>The options that apply only to the current run of the server, and are therefore not saved.</summary>
    public static readonly string[] ForOneStart =
        ["disks-were-replaced", "ledger-was-restored", "take-over", "clock-catch-up", "convert-to-dev"];

    private static readonly string[] CertificateOptions = ["tls-cert", "tls-key"];

    public static IPAddress Everywhere => Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any;

    /// <summary>The folders of the container, or null if the server does not run in the image.</summary>
    public ContainerFolders? Container { get; init; } = ContainerFolders.OfProcess;

    /// <exception cref="OptionException">The request conflicts with the data folder, or an option is invalid.</exception>
    public ServerOptions Make()
    {
        ServedFolder folder = ChooseFolder();
        ServeSettings? before = ServeSettings.Find(folder) is { } saved ? SettingsUpgrade.Apply(saved) : null;
        if (before is null)
            RequireNew(folder);

        SelfSignedCertificate? known = request.Forget.Contains(SelfSignedOption) ? null : before?.SelfSigned ?? before?.UnusedAuthority;
        SelfSignedCertificate? used = ChooseCertificate(known, wasUsed: before?.SelfSigned is not null);
        ServeSettings settings = new(ChooseDisks(folder, before), ChooseOptions(before))
        {
            SelfSigned = used,
            UnusedAuthority = used is null ? known : null,
            FoundedBy = before is null ? $"{Release.Current}" : before.FoundedBy,
            Address = before?.Address,
            Variables = ListVariables(),
        };
        ServerOptions options = Parse(folder, settings);
        RequireSingleServer(options, folder);
        if (options.DashboardOptions.SignIn is null && !IPAddress.IsLoopback(options.DashboardAddress))
            throw new OptionException("--dashboard-sign-in false: other machines could see the dashboard. Add --dashboard-bind 127.0.0.1.");
        if (settings.SelfSigned is not null && options.Tls is not null)
            throw new OptionException("--self-signed and --tls-cert: give only one. `--forget self-signed` drops the server's own.");

        settings.Options[OptionTable.Nodes.Option.Name] = $"{options.Nodes}";
        settings = settings with { SpareRootKey = ChooseSpareRootKey(before, isReplaced: options.S3Settings.RootKey is not null) };
        CertificateFiles? files = settings.SelfSigned is { } own ? CertificateFiles.For(folder, own, options) : null;
        return options with
        {
            Disks = settings.Disks,
            S3Settings = options.S3Settings with { RootKey = options.S3Settings.RootKey ?? settings.SpareRootKey },
            Tls = files is null ? options.Tls : new PemFiles(folder.CertificateFile, folder.CertificateKeyFile) { Renew = files.Update },
            Served = new ServedServer(folder, settings)
            {
                Certificates = files,
                NewFolder = before is null && IsUsedAsItIs(settings.Disks) ? settings.Disks[0] : null,
                ReplacesTrust = before?.SelfSigned is { } trusted && files is not null && trusted.Key != settings.SelfSigned!.Key,
                Started = time.GetUtcNow(),
            },
        };
    }

    /// <summary>
    /// If the option's value is a file path, returns the absolute path, because the server may later start in another working directory.
    /// Returns other values unchanged.
    /// </summary>
    public static string Anchor(string name, string value) =>
        OptionNamed(name).Values == ValueFormats.FilePath.Expected && !string.IsNullOrWhiteSpace(value) ? Path.GetFullPath(value) : value;

    /// <summary>Lists the saved options, and the defaults that this command adds to them, except for the addresses to listen on.</summary>
    public static Dictionary<string, string> ListOptions(ServeSettings settings)
    {
        settings = SettingsUpgrade.Apply(settings);
        Dictionary<string, string> options = new(settings.Options);
        foreach ((string name, string value) in ListDefaults(settings, options.ContainsKey("s3-inline")))
            options.TryAdd(name, value);
        options.TryAdd("s3-encoding", ChooseEncoding(settings, CountNodes(settings)));
        return options;
    }

    /// <summary>Returns the number of nodes with which a server was founded.</summary>
    public static int CountNodes(ServeSettings settings) =>
        int.TryParse(settings.Options.GetValueOrDefault(OptionTable.Nodes.Option.Name), out int saved) ? saved : settings.Disks.Length;

    private static ServerOption OptionNamed(string name) => ServerOption.All.FirstOrDefault(option => option.Name == name)
        ?? throw new OptionException($"The settings have --{name.Visible()}, which this release does not know. Drop it with --forget.");

    private static void RequireNew(ServedFolder folder)
    {
        bool isUsed = Directory.Exists(new DataFolder(folder.Root).Ledger)
            || (Directory.Exists(folder.KeysFolder) && Directory.EnumerateFiles(folder.KeysFolder, "*.key").Any());
        if (isUsed && !new DataFolder(folder.Root).Founding.IsSet)
        {
            throw new OptionException(
                $"{folder.Root} belongs to a server that `walrus serve` did not found. Start that server as before, with Walrus.Server or "
                + "`walrus up`. For a new server, name another folder with --data. Nothing was changed.");
        }
    }

    /// <summary>
    /// Rejects options that are unsuitable for a production server. Also rejects options that move the keys or the ledger, because other
    /// commands expect to find them in the data folder.
    /// </summary>
    private static void RequireSingleServer(ServerOptions options, ServedFolder folder)
    {
        (bool IsGiven, string Option)[] conflicts =
        [
            (options.Dev, "--dev"), (options.Seed is not null, "--seed"), (options.Roles != ServerRoles.All, "--roles"),
            (options.IsCluster, "--cluster-secret"), (options.GenesisFile is not null, "--genesis"),
            (options.HostsOneNode, "--node-name or --node-index"), (options.KeysFolder != folder.KeysFolder, "--keys"),
            (options.Journal != StorageKind.Local, "--journal"), (options.LedgerFolder is not null, "--ledger-folder"),
        ];
        if (Array.Find(conflicts, static conflict => conflict.IsGiven).Option is { } option)
        {
            throw new OptionException(
                $"{option}: `walrus serve` runs a whole production server from one data folder. Leave this option and its variable "
                + "out, or use Walrus.Server.");
        }
    }

    /// <summary>
    /// Checks that a new server's disks are mounted. An existing server skips this check, because it knows where each disk was mounted and
    /// can run with a disk missing.
    /// </summary>
    private static void RequireMounted(string[] disks)
    {
        if (Array.Find(disks, static disk => !Directory.Exists(disk)) is { } missing)
        {
            string advice = missing.Contains(',') ? "Separate the disks with spaces." : "Mount the disk, or create this folder on it.";
            throw new OptionException($"There is no folder {missing}. {advice}");
        }

        // Look for a disk that the operator forgot to mount. For example, if /mnt/disk1 is a mount point but /mnt/disk3 is just a folder on
        // the file system of /mnt, then disk3 is probably not mounted.
        Mount[] mounts = Array.ConvertAll(disks, Mount.Of);
        foreach ((string disk, Mount mount) in disks.Zip(mounts))
        {
            string slivers = DiskFolders.Slivers(disk);
            bool holdsOthers = mounts.Any(other => other.FileSystem != mount.FileSystem && mount.Contains(other.Point));
            if (holdsOthers && mount.Point != Mount.ResolveLinks(disk) && !Directory.Exists(slivers))
                throw new OptionException($"No disk is mounted for {disk}. Mount it, or create {slivers} to use the folder as it is.");
        }
    }

    private ServedFolder ChooseFolder()
    {
        string? data = request.Options.GetValueOrDefault(OptionTable.Data.Option.Name) ?? configuration[OptionTable.Data.Option.Key];
        if (data is not null && data.Trim() is "" or "memory")
            throw new OptionException("--data: `walrus serve` needs a folder.");
        ServedFolder folder = data is null ? ChooseDefaultFolder() : new ServedFolder(DiskFolders.Normalize(data.Trim()));

        // Check access now, so that an unreadable folder is not mistaken for a new one.
        if (Path.Exists(folder.Root))
            OptionFiles.PrepareDataFolder(folder.Root);
        return folder;
    }

    private ServedFolder ChooseDefaultFolder()
    {
        if (Container is null || request.Disks is [] || request.Disks.Any(string.IsNullOrWhiteSpace))
            return ServedFolder.Default;
        string[] disks = ExpandDisks();
        ServedFolder folder = Container.Choose(disks);
        Container.RequireOwnDisk(folder, disks);
        return folder;
    }

    private string[] ExpandDisks() => [.. request.Disks.SelectMany(DiskPatterns.Expand).Select(DiskFolders.Normalize)];

    /// <summary>
    /// Whether the only disk is given as a relative path, as in <c>walrus serve ./objects</c>. A new server uses that folder wherever it
    /// is. Any other missing or blank folder may be on a disk that is not mounted.
    /// </summary>
    private bool IsLocalFolder(string[] disks) =>
        request.Disks is [var given] && !Path.IsPathRooted(given) && disks is [var only] && Directory.Exists(Path.GetDirectoryName(only));

    /// <summary>
    /// Whether a new server's only disk may share a file system with the system or the data folder. In a container, volumes usually do, and
    /// a warning reports one that is missing.
    /// </summary>
    private bool IsUsedAsItIs(string[] disks) =>
        IsLocalFolder(disks) || (Container is not null && disks is [var only] && Directory.Exists(only));

    private string[] ChooseDisks(ServedFolder folder, ServeSettings? before)
    {
        if (request.Options.ContainsKey(OptionTable.Disks.Option.Name) || request.Disks.Any(string.IsNullOrWhiteSpace))
            throw new OptionException("Give each disk as an argument that is not empty, as in `walrus serve /mnt/disk1 /mnt/disk2`.");
        if (request.Disks is [])
        {
            return before?.Disks ?? throw new OptionException(
                $"There is no server in {folder.Root}. To found one, name its disks: `walrus serve /mnt/disk{{1...4}}`. "
                + "For an existing one, name its folder with --data.");
        }

        string[] disks = ExpandDisks();
        if (disks.CountBy(static disk => disk).FirstOrDefault(static disk => disk.Value > 1).Key is { } repeated)
            throw new OptionException($"{repeated} is named twice.");

        // Check the mounts only for a new server. If a disk has a recovery copy, the server is not new but has lost its data folder. A
        // later check reports that.
        if (before is null && !IsLocalFolder(disks) && !disks.Any(static disk => Directory.Exists(new RecoveryFolder(disk).Copy)))
            RequireMounted(disks);

        // An existing server can run with a disk that it cannot write to.
        if (before is null)
            Array.ForEach(disks, ContainerFolders.RequireWritable);
        if (disks.Length < before?.Disks.Length && !request.RemovesDisks)
        {
            throw new OptionException(
                $"The server has {before.Disks.Length} disks, and this command leaves out {string.Join(", ", before.Disks.Except(disks))}. "
                + "Name a failed disk too. To move its data to the other disks for good, add --remove-disks. Nothing was changed.");
        }

        return disks;
    }

    private SortedDictionary<string, string> ChooseOptions(ServeSettings? before)
    {
        SortedDictionary<string, string> options = new(before?.Options ?? [], StringComparer.Ordinal);
        foreach (string name in request.Forget.Where(static name => name != SelfSignedOption))
        {
            if (name == OptionTable.Nodes.Option.Name)
                throw new OptionException("--forget nodes: the first start has fixed the number of nodes.");
            if (!options.Remove(name) && !ServerOption.All.Any(option => option.Name == name))
                throw new OptionException($"--forget {name}: there is no such option.");
        }

        if (request.SelfSigned is not null)
            Array.ForEach(CertificateOptions, name => options.Remove(name));
        foreach ((string name, string value) in request.Options.ExceptBy([.. ForOneStart, "data"], static option => option.Key))
            options[name] = Anchor(name, value);
        return options;
    }

    private SelfSignedCertificate? ChooseCertificate(SelfSignedCertificate? known, bool wasUsed)
    {
        bool staysInUse = wasUsed && !CertificateOptions.Any(request.Options.ContainsKey);
        string[]? names = request.SelfSigned is { } text ? SelfSignedCertificate.ParseNames(text) : staysInUse ? known?.Names : null;
        return names is null ? null : SelfSignedCertificate.For(names, known, time.GetUtcNow());
    }

    /// <summary>Lists the settings that come from the environment. Call this before any others are added to the configuration.</summary>
    private string[]? ListVariables()
    {
        IEnumerable<string> names =
            from section in (string[])["ConnectionStrings", "Walrus"]
            from setting in configuration.GetSection(section).AsEnumerable()
            where setting.Value is not null
            select setting.Key.Replace(":", "__", StringComparison.Ordinal);
        return names.Order(StringComparer.Ordinal).ToArray() is [_, ..] found ? found : null;
    }

    /// <summary>A spare key that was in use and is now replaced may have leaked too, so it gets a successor.</summary>
    private static S3Credentials? ChooseSpareRootKey(ServeSettings? before, bool isReplaced) =>
        isReplaced && before is not { SpareRootKey: not null, HadOwnRootKey: true }
            ? S3Credentials.FromRandom(RandomNumberGenerator.GetBytes(32))
            : before?.SpareRootKey;

    private ServerOptions Parse(ServedFolder folder, ServeSettings settings)
    {
        configuration.AddInMemoryCollection(ToKeys(request.Options));
        AddMissing(settings.Options);
        AddMissing(ListDefaults(settings, hasInline: configuration[OptionTable.S3Inline.Option.Key] is not null));
        string address = configuration[OptionTable.Bind.Option.Key] ?? settings.Address ?? $"{ChooseAddress(settings)}";
        AddMissing([new("s3-bind", address), new("dashboard-bind", address)]);
        AddMissing([new("s3-encoding", ChooseEncoding(settings, OptionTable.Nodes.From(configuration) ?? 0))]);

        // Set --disks to a placeholder, and let the caller set the real disks. The option is split at commas, which would break any path
        // that contains a comma.
        configuration.AddInMemoryCollection(ToKeys([new("data", folder.Root), new("disks", folder.Root)]));
        return ServerOptions.From(configuration);
    }

    /// <summary>
    /// Returns the default address of S3 and the dashboard. Other machines reach them only with TLS, or through the ports that a container
    /// publishes.
    /// </summary>
    private IPAddress ChooseAddress(ServeSettings settings)
    {
        bool hasTls = settings.SelfSigned is not null || configuration[OptionTable.TlsCert.Option.Key] is not null;
        return !hasTls && Container is null ? IPAddress.Loopback : Everywhere;
    }

    /// <summary>
    /// Returns whether balanced blobs are worth their space. One disk gains nothing, and many are safe without them. Disks beyond the
    /// number of nodes add no redundancy, and do not count.
    /// </summary>
    public static bool PrefersBalanced(int disks, int nodes) => Math.Min(disks, nodes) is >= 2 and < DisksForCompact;

    public static string ChooseUnbalanced(int nodes) => nodes >= NodesForCompact ? "compact" : "full";

    private static string ChooseEncoding(ServeSettings settings, int nodes) =>
        PrefersBalanced(settings.Disks.Length, nodes) ? "balanced" : ChooseUnbalanced(nodes);

    /// <summary>Lists the defaults of this command that differ from those of other servers.</summary>
    /// <param name="hasInline">Whether the operator has given <c>--s3-inline</c>.</param>
    private static Dictionary<string, string> ListDefaults(ServeSettings settings, bool hasInline)
    {
        // This is the number of nodes in the genesis. A second disk protects the data at once if there are nodes to move to it.
        int nodes = settings.Disks.Length < 3 ? NodesForCompact : Math.Min(settings.Disks.Length, OptionTable.MaxNodes);

        // Below a wildcard that the operator has asked for, a host name may be an endpoint instead of a bucket.
        string[] given = settings.SelfSigned?.Names ?? [];
        IEnumerable<string> names = given.Where(name => Uri.CheckHostName(name) == UriHostNameType.Dns && !given.Contains($"*.{name}"));
        return new()
        {
            ["dev"] = "false",
            ["nodes"] = $"{nodes}",
            ["keys-on-disks"] = "true",
            ["dashboard-port"] = $"{ServerOptions.DefaultDashboardPort}",
            ["dashboard-sign-in"] = "true",
            ["s3-port"] = $"{ServerOptions.DefaultS3Port}",
            ["s3-domain"] = string.Join(',', names.Append("localhost").Distinct()),
            ["s3-lone-files"] = hasInline ? "false" : "true",
        };
    }

    private void AddMissing(IEnumerable<KeyValuePair<string, string>> options) =>
        configuration.AddInMemoryCollection([.. ToKeys(options).Where(option => configuration[option.Key] is null)]);

    private static Dictionary<string, string?> ToKeys(IEnumerable<KeyValuePair<string, string>> options) =>
        options.ToDictionary(static option => OptionNamed(option.Key).Key, static option => (string?)option.Value);
}
