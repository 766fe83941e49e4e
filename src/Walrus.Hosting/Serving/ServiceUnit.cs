using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Configuration;
using Walrus.Client.Files;
using Walrus.Hosting.Options;
using Walrus.Storage.Devices;

namespace Walrus.Hosting.Serving;

/// <summary>The systemd unit that runs a given <c>walrus serve</c> command as a service.</summary>
internal sealed class ServiceUnit(ServeRequest request, ServerOptions options, string user)
{
    public const string DefaultUser = "walrus", SocketVariable = "NOTIFY_SOCKET";
    public const string EnvironmentFile = "/etc/walrus/environment";

    private const int FirstUnprivilegedPort = 1024;

    private static readonly TimeSpan DefaultDrain = TimeSpan.FromSeconds(90), BeyondDrain = TimeSpan.FromSeconds(20);

    private const string Hardening = """
        NoNewPrivileges=true
        RestrictSUIDSGID=true
        PrivateDevices=true
        ProtectKernelModules=true
        ProtectControlGroups=true
        ProtectClock=true
        ProtectHostname=true
        ProtectProc=invisible
        RestrictNamespaces=true
        RestrictRealtime=true
        RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX AF_NETLINK
        LockPersonality=true
        UMask=0077
        SystemCallArchitectures=native
        SystemCallFilter=@system-service mincore
        SystemCallErrorNumber=EPERM
        """;

    private ServedServer Server => options.Served!;

    private string[] Folders => [Server.Folder.Root, .. Server.Settings.Disks];

    /// <summary>Returns the command that runs this program.</summary>
    public static string[] FindProgram() => Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet"
        ? [Environment.ProcessPath!, Environment.GetCommandLineArgs()[0]]
        : [Environment.ProcessPath!];

    /// <summary>Lists the environment variables that currently set server options. The unit does not inherit these variables.</summary>
    public static string[] ListVariables(IConfiguration configuration) =>
        [.. ServerOption.All.Where(option => configuration[option.Key] is not null).Select(VariableOf)];

    /// <summary>Tells systemd that the server is ready, as <c>sd_notify</c> does. Until then, <c>systemctl start</c> waits.</summary>
    /// <param name="socket">The value of <see cref="SocketVariable"/>. A leading <c>@</c> denotes an abstract Unix socket.</param>
    public static void ReportReady(string? socket)
    {
        if (string.IsNullOrEmpty(socket))
            return;
        try
        {
            using Socket manager = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            manager.SendTo("READY=1"u8, new UnixDomainSocketEndPoint(socket[0] == '@' ? $"\0{socket[1..]}" : socket));
        }
        catch (SocketException exception)
        {
            Console.Error.WriteLine($"Warning: systemd cannot be told that the server is ready: {exception.Message}");
        }
    }

    /// <exception cref="OptionException">The text cannot be the name of a user.</exception>
    public static void RequireUserName(string user)
    {
        if (user.Length == 0 || user[0] == '-' || !user.All(static letter => char.IsAsciiLetterOrDigit(letter) || "._-".Contains(letter)))
            throw new OptionException($"--user {user}: expected the name of a user.");
    }

    /// <exception cref="OptionException">An argument cannot be written in a systemd unit.</exception>
    public string Format(string[] program)
    {
        RequireUserName(user);
        if (Server.NewFolder is { } folder && !Directory.Exists(folder))
            throw new OptionException($"There is no folder {folder}. Start the server once without --print-unit, which creates it.");

        string[] mounts = [.. Server.Settings.Disks.Select(FindMountPoint).Distinct()];

        // systemd finds the mounts by the path's text, so it must also be told where a link leads.
        string[] data = [Server.Folder.Root, Mount.ResolveLinks(Server.Folder.Root)];
        IEnumerable<string> arguments = program.Skip(1).Concat(ListArguments()).Select(static word => word.Replace("$", "$$"));
        bool isOfSystem = Server.Folder.Root == ServedFolder.SystemRoot;
        string? runtime = Environment.GetEnvironmentVariable("DOTNET_ROOT");
        string?[] lines =
        [
            "# Printed by `walrus serve --print-unit`. To change the disks or the options, print it again.",
            "[Unit]",
            "Description=Walrus S3 server",
            "Wants=network-online.target",
            "# The server waits for its disks, but also starts if one is missing.",
            $"After=network-online.target {string.Join(' ', mounts.Select(NameMountUnit))}",
            $"RequiresMountsFor={string.Join(' ', data.Distinct().Select(Quote))}",
            "",
            "[Service]",
            "Type=notify",
            $"User={user}",
            string.IsNullOrEmpty(runtime) ? null : $"Environment={Quote($"DOTNET_ROOT={runtime}")}",
            $"EnvironmentFile=-{EnvironmentFile}",
            // StateDirectory= would refuse a folder that is a link.
            isOfSystem ? $"ExecStartPre=+install -d -o {user} -m 0700 {ServedFolder.SystemRoot}" : null,
            $"ExecStart={string.Join(' ', arguments.Prepend(program[0]).Select(Quote))}",
            "ExecReload=kill -HUP $MAINPID",
            "# The first start after a recovery indexes all disks.",
            "TimeoutStartSec=infinity",
            .. ListStopSettings(),
            "# Exit code 2: an option or a file is wrong, so a restart will not help.",
            "Restart=on-failure\nRestartSec=5\nRestartPreventExitStatus=2",
            "LimitNOFILE=65536",
            "",
            "# The sandbox names no disk. A dead one would stop the start, and an unmounted one would look like a blank disk.",
            .. ListProtections(program),
            "",
            "[Install]",
            "WantedBy=multi-user.target",
        ];
        return string.Join('\n', lines.OfType<string>());
    }

    /// <summary>Returns what the operator must do besides saving the unit.</summary>
    /// <param name="variables">The result of <see cref="ListVariables"/>.</param>
    public IEnumerable<string> Advise(string[] variables)
    {
        string[] owned = Server.Folder.Root == ServedFolder.SystemRoot ? Server.Settings.Disks : Folders;
        yield return $"The user {user} must exist, and own these folders with the server's files in them:";
        yield return $"  {string.Join(' ', owned.Select(ServedServer.Quote))}";
        if (options.Tls is { } tls && Server.Settings.SelfSigned is null)
            yield return $"That user must also be able to read {tls.Certificate} and {tls.Key}.";
        if (request.RemovesDisks)
            yield return "After the first start, print the unit again without --remove-disks, which would apply to every start.";
        if (variables.Length > 0)
            yield return $"The service does not get this shell's {string.Join(", ", variables)}. Set them in {EnvironmentFile}.";
    }

    private static string VariableOf(ServerOption option) => option.Key.Replace(":", "__", StringComparison.Ordinal);

    /// <summary>Quotes a word as <c>systemd.syntax</c> requires, and escapes percent signs so that systemd does not expand them.</summary>
    public static string Quote(string word)
    {
        if (word.Any(char.IsControl))
            throw new OptionException("--print-unit: a unit cannot have a path or a value with a control character.");
        bool isPlain = word.Length > 0 && word.All(static letter => char.IsAsciiLetterOrDigit(letter) || "/._-=:,".Contains(letter));
        return isPlain ? word : $"\"{word.Replace(@"\", @"\\").Replace("\"", "\\\"").Replace("%", "%%")}\"";
    }

    /// <summary>Returns the name that <c>systemd-escape --path --suffix=mount</c> gives a mount point.</summary>
    private static string NameMountUnit(string point) =>
        string.Concat(Encoding.UTF8.GetBytes(point.Trim('/')).Select(static (code, index) => (char)code switch
        {
            '/' => "-",
            var letter when char.IsAsciiLetterOrDigit(letter) || letter is ':' or '_' || (letter == '.' && index > 0) => $"{letter}",
            _ => $@"\x{code:x2}",
        })) + ".mount";

    /// <summary>Returns the mount point of a disk's folder. For a folder on the root file system, returns where it leads.</summary>
    private string FindMountPoint(string disk) =>
        options.Hardware.FindMount(disk).Point is not "/" and var point ? point : Mount.ResolveLinks(disk);

    private List<string> ListArguments()
    {
        List<string> words = ["serve", .. Server.Settings.Disks, "--data", Server.Folder.Root, "--hide-link"];
        foreach (ServerOption option in ServerOption.All.Where(option => option.Name != "data" && request.Options.ContainsKey(option.Name)))
        {
            string advice = $"Set {VariableOf(option)} in {EnvironmentFile}";
            if (option.IsSecret)
                throw new OptionException($"--{option.Name}: every user can read a unit. {advice} instead.");
            if (ServePlan.ForOneStart.Contains(option.Name))
                throw new OptionException($"--{option.Name}: a unit would repeat it. {advice}, and remove that after the start.");
            words.AddRange($"--{option.Name}", ServePlan.Anchor(option.Name, request.Options[option.Name]));
        }

        if (request.SelfSigned is { } names)
            words.AddRange("--self-signed", names);

        // Omit "--forget self-signed" if --self-signed is given too. Otherwise, every start would replace the certificate.
        if (request.Forget.Except(request.SelfSigned is null ? [] : ["self-signed"]).ToArray() is [_, ..] forgotten)
            words.AddRange("--forget", string.Join(',', forgotten));
        if (request.RemovesDisks)
            words.Add("--remove-disks");
        return words;
    }

    /// <summary>
    /// Lists the drain and the time limit that fits it. The unit's own drain is a variable, because the server would remember an option,
    /// and then use it under a supervisor with a shorter limit.
    /// </summary>
    private IEnumerable<string> ListStopSettings()
    {
        bool isChosen = Server.Settings.Options.ContainsKey(OptionTable.Drain.Option.Name);
        TimeSpan drain = isChosen || options.Drain > DefaultDrain ? options.Drain : DefaultDrain;
        yield return "# Requests may finish during the drain. The server stops at most 15 seconds later.";
        if (!isChosen)
            yield return $"Environment={VariableOf(OptionTable.Drain.Option)}={ValueFormats.ShowDuration(drain)}";
        yield return $"TimeoutStopSec={(int)Math.Ceiling((drain + BeyondDrain).TotalSeconds)}";
    }

    /// <summary>Lists the settings of the sandbox, except those that would hide a file of the server or make it read-only.</summary>
    private IEnumerable<string> ListProtections(string[] program)
    {
        int?[] ports = [options.S3Port, options.DashboardPort, options.GatewayPort, options.NodeBasePort];
        string capabilities = ports.Min() < FirstUnprivilegedPort ? "CAP_NET_BIND_SERVICE" : "";
        if (capabilities.Length > 0)
            yield return $"AmbientCapabilities={capabilities}";
        yield return $"CapabilityBoundingSet={capabilities}";

        IEnumerable<string?> files = [.. Folders, options.S3Settings.RequestLog];
        string[] written = [.. files.OfType<string>().SelectMany(static path => new[] { path, Mount.ResolveLinks(path) })];
        if (!IsAnyIn(written, "/usr", "/boot", "/efi", "/etc"))
            yield return "ProtectSystem=full";
        if (!IsAnyIn(written, "/home", "/root", "/run/user"))
            yield return "ProtectHome=read-only";
        if (!IsAnyIn([.. written, .. program, .. Server.Settings.Options.Values], "/tmp", "/var/tmp"))
            yield return "PrivateTmp=true";
        yield return Hardening;

        static bool IsAnyIn(string[] paths, params string[] folders) =>
            paths.Any(path => folders.Any(folder => $"{path}/".StartsWith($"{folder}/", StringComparison.Ordinal)));
    }
}
