using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Dashboard.SignIn;
using Walrus.Hosting.Dashboard;
using Walrus.Hosting.Gateway;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.S3;
using Walrus.Hosting.Tls;
using Walrus.Hosting.Transport;
using Walrus.Ledger;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Content;
using Walrus.ServiceDefaults;

namespace Walrus.Hosting.Process;

/// <summary>What the banner says if one disk is enough to recover the keys.</summary>
internal sealed record KeyWarning(string Text);

/// <summary>Prints the startup banner: the addresses, a funded account, three sample commands, and "ready".</summary>
internal static class StartBanner
{
    private const int ShardsOfPublicNetworks = 1000;

    public static void Print(TextWriter console, ServerOptions options, ServerProcess process, IServiceProvider services)
    {
        if (services.GetService<DashboardHost>()?.Url is { } dashboard)
            PrintDashboard(console, dashboard.ToString().TrimEnd('/'), options.DashboardOptions.SignIn);
        if (process.Parts.Nodes is { Count: > 0 } nodes)
            console.WriteLine($"storage nodes        {UrlOf(nodes[0])}{(nodes.Count > 1 ? $" … {UrlOf(nodes[^1])}" : "")}");
        if (options.Dev && !ServerOwner.IsKnown)
            console.WriteLine("development controls open to every local connection: behind a proxy, start with --dev false");
        if (services.GetRequiredService<LedgerReplica>().Read(machine => ExplainNoChallenges(machine, options)) is { } reason)
            console.WriteLine($"challenges           {reason}");
        if (process.S3Obstacle is { } obstacle)
            console.WriteLine($"s3                   off: {obstacle}");
        if (process.Parts.S3 is { } s3)
            PrintS3(console, options, s3, services);
        if (ContainerStart.DescribePorts(options) is { } ports)
            console.WriteLine($"ports                {ports}");
        PrintCleartext(console, options, process.Parts);
        if (OpenGateway.Describe(options) is { } open)
            console.WriteLine($"open gateway         {open}");
        if (services.GetService<KeyWarning>() is { } keys)
            console.WriteLine($"keys                 {keys.Text}");
        ListenerTls? gatewayTls = options.HasPrivateGateway ? null : services.GetService<ListenerTls>();
        if (process.Parts.Gateway is not null)
            PrintGateway(console, options, process, Listeners.UrlOf(options.Bind, options.GatewayPort, gatewayTls));
        console.WriteLine("ready");
    }

    private static string? ExplainNoChallenges(LedgerMachine machine, ServerOptions options) =>
        options.Dev && machine.ChallengeSettings.NeedsShortChallenges
            ? "Storage challenges begin within two epochs, with smaller samples to fit these short ones."
            : machine.ExplainNoChallenges();

    private static void PrintDashboard(TextWriter console, string url, SignInOptions? signIn)
    {
        console.WriteLine($"dashboard            {url}");
        // The output may be written to a log, so do not print a token that stays valid after the process exits.
        if (signIn is TokenSignIn token)
            console.WriteLine($"sign-in              {url}/sign-in#{(token.IsTemporary ? token.Token : "<your token>")}");
    }

    private static void PrintCleartext(TextWriter console, ServerOptions options, ProcessParts parts)
    {
        (string Role, IPAddress Address, bool IsCleartext, string Option)[] listeners =
        [
            ("gateway", options.Bind, parts.Gateway is not null && options.Tls is null, "--tls-cert"),
            ("S3", options.S3Address, parts.S3 is not null && options.Tls is null, "--tls-cert"),
            ("dashboard", options.DashboardAddress, parts.Dashboard is not null && options.Tls is null, "--tls-cert"),
            ("storage nodes", options.Bind, parts.Nodes.Count > 0 && options.NodeTls != true, "--node-tls"),
        ];
        listeners = Array.FindAll(listeners, static listener => listener.IsCleartext && !IPAddress.IsLoopback(listener.Address));
        string addresses = string.Join(" and ", listeners.Select(static listener => listener.Address).Distinct());
        string roles = string.Join(", ", listeners.Select(static listener => listener.Role));
        string remedy = string.Join(" and ", listeners.Select(static listener => listener.Option).Distinct());
        if (listeners.Length > 0)
            console.WriteLine($"cleartext            other machines reach {addresses} without TLS ({roles}); see {remedy}");
    }

    private static void PrintS3(TextWriter console, ServerOptions options, S3Parts s3, IServiceProvider services)
    {
        (S3Host host, BlobAccount account) = (services.GetRequiredService<S3Host>(), services.GetRequiredService<BlobAccount>());
        console.WriteLine($"s3                   {host.Url!.ToString().TrimEnd('/')}");

        // Redirected output may be written to a log, so do not print a key that stays valid after the process exits.
        console.WriteLine(options is { Dev: true, S3Settings.RootKey: null } && (options.KeysFolder is null || !Console.IsOutputRedirected)
            ? $"s3 key               {Exports(host)}"
            : $"s3 key               {(s3.EnvironmentFile is { } file ? $"in {file}; " : "")}`walrus s3 env` prints the exports");
        string? key = options.ClusterSecret is not null ? "the cluster secret"
            : options.KeysFolder is { } keys ? Path.Combine(keys, "buckets.key")
            : null;
        if (!s3.IsTemporary && !account.WasUsed && key is not null)
            console.WriteLine($"s3 backup            keep a copy of {key}: no bucket can be read without it");
        if (!options.Dev && account.Balance == 0)
        {
            string state = services.GetRequiredService<LedgerReplica>().MayBeOutdated ? "may have" : "has";
            console.WriteLine($"s3 account           {state} no WAL yet: {account.FundingCommand}");
        }
    }

    private static string Exports(S3Host host) => OperatingSystem.IsWindows()
        ? string.Join("; ", host.Variables.Select(static variable => $"$env:{variable.Name} = '{variable.Value}'"))
        : "export " + string.Join(' ', host.Variables.Select(static variable => $"{variable.Name}={variable.Value}"));

    private static void PrintGateway(TextWriter console, ServerOptions options, ServerProcess process, Uri url)
    {
        string gateway = url.GetLeftPart(UriPartial.Authority);
        string token = options.GatewaySettings.Tokens is null ? "" : "-H \"Authorization: Bearer $TOKEN\" ";
        console.WriteLine($"publisher, aggregator {gateway}");
        console.WriteLine($"ledger               {gateway}/v1/ledger/info");
        if (process.Parts.Founding.Genesis is { Shards: not ShardsOfPublicNetworks and var shards })
        {
            console.WriteLine(
                $"blob ids             of networks with {shards} shards; "
                + $"public ones have {ShardsOfPublicNetworks} (--shards {ShardsOfPublicNetworks})");
        }
        console.WriteLine($"data                 {options.DataFolder ?? "in memory, gone with this process"}");
        if (process.Development is { } account)
            console.WriteLine($"development account  {account.Address}{(account.KeyFile is { } file ? $", key in {file}" : "")}");
        console.WriteLine();
        console.WriteLine("try:");
        // In Windows PowerShell, curl is an alias for a different command, and > writes UTF-16.
        (string curl, string write) = OperatingSystem.IsWindows()
            ? ("curl.exe", "Set-Content hello.txt 'hello, walrus';")
            : ("curl", "echo hello, walrus > hello.txt &&");
        console.WriteLine($"  {write} {curl} -T hello.txt {token}'{gateway}/v1/blobs?epochs=5'");
        console.WriteLine($"  {curl} {gateway}/v1/blobs/<the blobId printed above>");
        bool hasControls = options.Dev && url.IsLoopback;
        console.WriteLine(hasControls ? $"  {curl} -X POST {gateway}/dev/v1/nodes/0/stop" : $"  {curl} {gateway}/v1/ledger/info");
        console.WriteLine();
    }

    private static string UrlOf(HostedNode node) => node.Node.Url.ToString().TrimEnd('/');
}
