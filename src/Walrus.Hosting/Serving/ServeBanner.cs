using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Client.Files;
using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Dashboard.SignIn;
using Walrus.Hosting.Disks;
using Walrus.Hosting.Files;
using Walrus.Hosting.Gateway;
using Walrus.Hosting.Growth;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Process;
using Walrus.Hosting.S3;
using Walrus.Hosting.Tls;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Outlook;
using Walrus.S3.Model;

namespace Walrus.Hosting.Serving;

/// <summary>Prints the addresses and the capacity of a <c>walrus serve</c> server once it is ready.</summary>
internal sealed class ServeBanner(TextWriter output, TextWriter error)
{
    private const int MaxSurveys = 16;

    private static readonly string[] BindOptions = ["bind", "s3-bind", "dashboard-bind"];

    private static readonly TimeSpan SurveyPause = TimeSpan.FromMilliseconds(250);

    /// <summary>Whether to omit the sign-in link. Set this if the output goes to a service's log, which other users may read.</summary>
    public bool HidesLink { get; init; }

    public bool IsJson { get; init; }

    /// <param name="S3">The address of S3, or null if S3 cannot run.</param>
    /// <param name="SignIn">The dashboard's sign-in link, or null if the link is hidden or does not exist.</param>
    /// <param name="Certificate">The file of a self-signed certificate.</param>
    private sealed record Summary(
        string? S3, string Dashboard, string? SignIn, string? Certificate, string Data, string Encoding, ulong UsableBytes, int Disks,
        int DisksThatMayFail);

    public async Task PrintAsync(ServerProcess process, IServiceProvider services)
    {
        ServerOptions options = process.Options;
        (NetworkStatusBody status, Margin margin) = await SurveyAsync(services);
        Summary summary = Summarize(options, services, status, margin);
        bool hasLinkFile = await TrySaveLinkAsync(options.Served!.Folder.LinkFile, summary.SignIn ?? summary.Dashboard);
        string? exposure = services.GetService<KeyWarning>()?.Text;
        string?[] warnings = [.. ListWarnings(options, status), .. WarnOfSharedDevices(process.Parts.Disks), exposure];
        foreach (string warning in warnings.OfType<string>())
            await error.WriteLineAsync($"Warning: {warning.Visible()}");

        string? signIn = HidesLink && summary.SignIn is not null && hasLinkFile ? $"the link is in {options.Served.Folder.LinkFile}" : null;
        summary = HidesLink ? summary with { SignIn = null } : summary;
        if (IsJson)
        {
            await output.WriteLineAsync(JsonSerializer.Serialize(summary, JsonSerializerOptions.Web));
            return;
        }

        foreach ((string name, string? value) in ListLines(summary, options.Served, signIn).Where(static line => line.Value is not null))
            await output.WriteLineAsync($"{name,-12} {value!.Visible()}");
        foreach ((int number, string line) in DescribeUsableSpace(process.Parts.Disks!).Index())
            await output.WriteLineAsync($"{(number == 0 ? "usable" : ""),-12} {line.Visible()}");
        foreach (OutlookEntry change in services.GetService<GrowthOutlook>()?.Read() ?? [])
            await output.WriteLineAsync($"{change.Name,-12} {change.State}");
        if (ContainerStart.DescribePorts(options) is { } ports)
            await output.WriteLineAsync($"{"ports",-12} {ports}");
        if (options is { Tls: null, S3Url: null } && IPAddress.IsLoopback(options.S3Address))
            await output.WriteLineAsync($"{"network",-12} only this machine; {DescribeOpening(options.Served.Settings)}");
        await output.WriteLineAsync("ready");
    }

    private static string[] DescribeUsableSpace(ProcessDisks disks) => UsableSpace.Describe(
        [.. from disk in disks.All where disk.IsListed select disk.Known with { Nodes = [.. disk.Known.Nodes.Except(disks.Leaving)] }]);

    private static string DescribeOpening(ServeSettings settings)
    {
        string[] given = [.. BindOptions.Where(settings.Options.ContainsKey)];
        return $"--self-signed NAME{(given is [] ? "" : $" --forget {string.Join(',', given)}")} opens S3 and the dashboard with TLS";
    }

    /// <summary>Gets the network's status. A node counts as failed until it has checked its store, so this retries briefly.</summary>
    private static async Task<SurveyResult> SurveyAsync(IServiceProvider services)
    {
        CancellationToken stopping = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        for (int surveys = 1; ; surveys++)
        {
            SurveyResult result = await services.GetRequiredService<NetworkSurvey>().MeasureAsync(CancellationToken.None);
            bool isSettled = result.Margin.IsWhole
                && result.Margin.Members.All(static member => member is { ServesReads: true, HasRepairs: false });
            if (isSettled || surveys == MaxSurveys || stopping.IsCancellationRequested)
                return result;
            await Task.Delay(SurveyPause, TimeProvider.System);
        }
    }

    private static Summary Summarize(ServerOptions options, IServiceProvider services, NetworkStatusBody status, Margin margin)
    {
        ServedServer server = options.Served!;
        ListenerTls? tls = services.GetService<ListenerTls>();
        string? s3 = services.GetService<S3Host>()?.LocalUrl is { } local ? Show(options.S3Url, options.S3Address, local.Port) : null;
        string dashboard = Show(options.DashboardUrl, options.DashboardAddress, new Listeners(options).Dashboard.Port);
        string? link = options.DashboardOptions.SignIn is TokenSignIn { IsTemporary: true } token
            ? $"{dashboard}/sign-in#{token.Token}"
            : null;

        // Report the fault tolerance of the buckets' encoding from the start, even if S3 has not stored such a blob yet.
        EncodingType wanted = options.S3Settings.Encoding.ToType();
        int mayFail = (wanted.IsWeakerThan(margin.Weakest) ? margin with { Weakest = wanted } : margin).OfDisks().Reads;

        // While too many disks are missing, S3 stores full blobs instead. In that case, report the free space for those.
        EncodingType used = status.Room?.For(wanted) is { Value: > 0 } ? wanted : EncodingType.RS2;
        return new Summary(
            s3, dashboard, link, server.Certificates is { AreOwn: true } files ? files.TrustedFile : null, server.Folder.Root,
            used.ToName(), status.Room?.For(used)?.Value ?? 0, server.Settings.Disks.Length, mayFail);

        string Show(Uri? given, IPAddress bind, int port) =>
            $"{given ?? new UriBuilder(tls is null ? "http" : "https", FindHost(bind, server.Settings, tls), port).Uri}".TrimEnd('/');
    }

    /// <summary>Returns the name or the address under which other machines most likely reach a listener.</summary>
    private static string FindHost(IPAddress bind, ServeSettings settings, ListenerTls? tls)
    {
        // A container's own address changes, and many hosts cannot reach it. They reach its published ports on their loopback.
        bool isAny = bind.Equals(IPAddress.Any) || bind.Equals(IPAddress.IPv6Any);
        IPAddress address = !isAny ? bind : ImageContainer.IsRunning ? IPAddress.Loopback : FindOwnAddress();
        string? chosen = settings.SelfSigned?.Names.FirstOrDefault(static name => name[0] != '*');
        return chosen is not null && !IPAddress.IsLoopback(bind) ? chosen : tls?.HostFor(address) ?? $"{address}";
    }

    /// <summary>
    /// Returns an IPv4 address of this machine. Network interfaces with a default gateway are preferred, because container bridges usually
    /// have none.
    /// </summary>
    private static IPAddress FindOwnAddress() => NetworkInterface.GetAllNetworkInterfaces()
        .Where(static card => card.OperationalStatus != OperationalStatus.Down)
        .Select(static card => card.GetIPProperties())
        .OrderByDescending(static card => card.GatewayAddresses.Any(static router => !router.Address.Equals(IPAddress.Any)))
        .SelectMany(static card => card.UnicastAddresses.Select(static own => own.Address))
        .FirstOrDefault(static own => own.AddressFamily == AddressFamily.InterNetwork && !IPAddress.IsLoopback(own), IPAddress.Loopback);

    private static (string Name, string? Value)[] ListLines(Summary summary, ServedServer server, string? signIn) =>
    [
        ("s3", summary.S3 ?? "off; `walrus status` says why"),
        ("certificate", summary.Certificate is null ? null : $"self-signed, so applications must trust {summary.Certificate}"),
        ("root key", $"`walrus s3 env{server.DataOption}` prints it"),
        ("dashboard", summary.Dashboard),
        ("sign-in", summary.SignIn ?? signIn),
        ("space", $"about {HumanText.Size(summary.UsableBytes)} free for {summary.Encoding} objects"),
        ("disks", summary.DisksThatMayFail switch
        {
            < 0 => $"{summary.Disks}, and too few of them work; see `walrus status{server.DataOption}`",
            0 when summary.Disks == 1 => "1, so the objects do not survive its failure",
            0 => $"{summary.Disks}, and a further failure would lose objects",
            int count => $"{summary.Disks}, of which {count} may fail without losing objects",
        }),
        ("data", summary.Data),
    ];

    private static IEnumerable<string> ListWarnings(ServerOptions options, NetworkStatusBody status)
    {
        bool isPublic = !IPAddress.IsLoopback(options.S3Address) || !IPAddress.IsLoopback(options.DashboardAddress);
        if (isPublic && options.Tls is null)
            yield return "Other machines reach this server without TLS. Add --self-signed NAME, or --tls-cert and --tls-key.";
        if (options.Served!.Certificates is { AreOwn: false })
        {
            yield return $"{options.Tls!.Certificate} is not the server's own, so it is served but never renewed. Name it with --tls-cert "
                + "and --tls-key, or delete it and its key to return to --self-signed.";
        }
        else if (options.Served.ReplacesTrust)
        {
            yield return $"The certificate is replaced. Applications must now trust {options.Served.Certificates!.TrustedFile}, which "
                + "lasts through new names and renewals.";
        }

        if (options.Served.Settings.SpareRootKey is { } spare && options.S3Settings.RootKey == spare)
        {
            yield return "The root key was replaced with Walrus__S3AccessKey and Walrus__S3SecretKey, which are no longer set. The server "
                + "uses a new root key until you set them again.";
        }

        if (OpenGateway.Describe(options) is { } open)
            yield return open;
        if (status.Processes.Any(static process => process.Recovery?.State == RecoveryBody.NeedsBackup))
        {
            yield return "The data folder is on the same disk as all objects, so the server cannot be rebuilt if that disk fails. "
                + $"Run `walrus backup --to TARGET --encryption-key-file FILE{options.Served!.DataOption}` regularly.";
        }
    }

    private static IEnumerable<string> WarnOfSharedDevices(ProcessDisks? disks) =>
        from disk in disks?.All ?? []
        where disk is { IsListed: true, Mount: not null }
        group disk.Folder by disk.Mount!.Disk into folders
        where folders.Count() > 1
        select $"These folders are on one device or pool, so they count as one disk: {string.Join(", ", folders)}.";

    /// <summary>
    /// Saves the sign-in link, and returns false if that fails. A server with a full disk can still serve reads, so such a failure must not
    /// stop it.
    /// </summary>
    private async Task<bool> TrySaveLinkAsync(string file, string link)
    {
        try
        {
            PrivateFile.Write(file, $"{link}\n");
            return true;
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            await error.WriteLineAsync($"Warning: The dashboard's link cannot be saved in {file}: {ex.Message}");
            return false;
        }
    }
}
