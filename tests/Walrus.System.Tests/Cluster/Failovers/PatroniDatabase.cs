using System.Diagnostics;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Pages;

namespace Walrus.System.Tests.Cluster.Failovers;

/// <summary>Three members of Patroni in strict synchronous mode, and their etcd.</summary>
internal sealed class PatroniDatabase : IAsyncDisposable
{
    private const string IsSettled =
        "SELECT count(*) = 2 AND count(*) FILTER (WHERE sync_state = 'sync') = 1 FROM pg_stat_replication WHERE state = 'streaming'";

    private readonly TemporaryFolder _folder = new();
    private readonly int _etcdPort = FreePorts.Take(2);
    private Process? _etcd;

    public PatroniDatabase() =>
        Members = [.. Enumerable.Range(1, 3).Select(number => new PatroniMember($"db{number}", _folder.Path, _etcdPort))];

    public PatroniMember[] Members { get; }

    public string ConnectionString => $"Host={string.Join(',', Members.Select(static member => $"127.0.0.1:{member.Port}"))};"
        + $"Target Session Attributes=primary;Username=walrus;Password={PatroniMember.Password};Database=walrus";

    public async Task StartAsync()
    {
        if (Environment.UserName == "root")
            await ServerProcess.RunAsync("chown", "postgres", _folder.Path);
        (string clients, string peers) = ($"http://127.0.0.1:{_etcdPort}", $"http://127.0.0.1:{_etcdPort + 1}");
        _etcd = await ServerProcess.StartAsync(
            ServerProcess.Find("etcd", "etcd", ["/usr/bin"]),
            [
                "--data-dir", _folder.Of("etcd"), "--listen-client-urls", clients, "--advertise-client-urls", clients,
                "--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers, "--initial-cluster", $"default={peers}",
            ],
            listens: "ready to serve client requests");
        Array.ForEach(Members, static member => member.Start());
        (PatroniMember primary, _) = await UntilSettledAsync();
        foreach (string statement in ManualPage.Block(PatroniMember.Page, "Patroni", "sql").TrimEnd().Split('\n'))
            await primary.RunAsync(statement);
        await primary.RunAsync("CREATE TABLE probe (done boolean)");
    }

    /// <summary>Waits until both standbys follow the primary, and Patroni may promote the synchronous one.</summary>
    public async Task<(PatroniMember Primary, PatroniMember Standby)> UntilSettledAsync()
    {
        (PatroniMember? primary, PatroniMember? standby) = (null, null);
        await Until("the database has a primary and two standbys", found: DescribeLogs, holds: async () =>
        {
            primary = await FindAsync(Members, IsSettled);
            standby = primary is null ? null : await FindSynchronousAsync();
            return standby is not null;
        });
        return (primary!, standby!);
    }

    /// <summary>Waits until another member has confirmed a write.</summary>
    public Task UntilReplacedAsync(PatroniMember old) => Until(
        $"{old.Name} has been replaced",
        async () => await FindAsync(Members.Except([old]), "INSERT INTO probe VALUES (true) RETURNING done") is not null, DescribeLogs);

    /// <summary>Runs the manual's command for a switchover.</summary>
    public static Task SwitchOverAsync(PatroniMember from, PatroniMember to)
    {
        Dictionary<string, string> own = new() { ["/etc/patroni/config.yml"] = from.Configuration, ["db1"] = from.Name, ["db2"] = to.Name };
        string[] words = ManualPage.Commands(PatroniMember.Page, "Patroni").TrimEnd().Split(' ');
        return ServerProcess.RunAsync(words[0], [.. words[1..].Select(word => own.GetValueOrDefault(word, word))]);
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await Task.WhenAll(Members.Select(static member => member.DisposeAsync().AsTask()));
        }
        finally
        {
            if (_etcd is not null)
                await ServerProcess.KillAsync(_etcd);
            _folder.Dispose();
        }
    }

    private static async Task<PatroniMember?> FindAsync(IEnumerable<PatroniMember> members, string condition)
    {
        foreach (PatroniMember member in members)
        {
            if (await member.TryAsync(condition) is true)
                return member;
        }

        return null;
    }

    private async Task<PatroniMember?> FindSynchronousAsync()
    {
        bool[] answers = await Task.WhenAll(Members.Select(static member => member.IsSynchronousStandbyAsync()));
        return Members.Where((_, index) => answers[index]).FirstOrDefault();
    }

    private string DescribeLogs() =>
        string.Join('\n', Members.SelectMany(static member => member.Log.TakeLast(25).Select(line => $"{member.Name}: {line}")));
}
