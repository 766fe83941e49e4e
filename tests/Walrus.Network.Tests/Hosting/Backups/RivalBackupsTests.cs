using Walrus.Hosting.Backups;
using Walrus.Hosting.Backups.Restoring;
using Walrus.Hosting.Backups.Targets;

namespace Walrus.Network.Tests.Hosting.Backups;

/// <summary>Each letter is one backup, and names its server as <see cref="MadeUpTarget.AddAsync"/> describes.</summary>
public sealed class RivalBackupsTests : IAsyncLifetime
{
    private MadeUpTarget _made = null!;

    public async ValueTask InitializeAsync() => _made = await MadeUpTarget.CreateAsync();

    public ValueTask DisposeAsync() => _made.DisposeAsync();

    [Theory]
    [InlineData("OOrr", 2)]
    [InlineData("rrs", 2)]
    [InlineData("ORRO", 3)]
    [InlineData("OROR", 3)]
    public async Task The_operator_must_choose_after_a_drill_or_between_two_living_servers(string servers, long rival)
    {
        StoredBackup newest = await AddAsync(servers);

        BackupException refusal =
            await Assert.ThrowsAsync<BackupException>(() => RivalBackups.RequireNoneAsync(_made.Target, newest, CancellationToken.None));

        Assert.Matches($"Backup {newest.Number} of .* Backup {rival} of .* --backup", refusal.Message);
    }

    [Theory]
    [InlineData("OOO")]
    [InlineData("OOrO")]
    [InlineData("OOrRS")]
    [InlineData("rrr")]
    public async Task The_newest_backup_of_an_undisputed_server_is_taken_although_an_older_one_is_damaged(string servers)
    {
        StoredBackup newest = await AddAsync(servers);
        _made.FlipBit(TargetNames.Of(TargetNames.Backups, 1), ^1);

        Assert.Null(await Record.ExceptionAsync(() => RivalBackups.RequireNoneAsync(_made.Target, newest, CancellationToken.None)));
    }

    private async Task<StoredBackup> AddAsync(string servers)
    {
        foreach ((int day, char server) in servers.Index())
            await _made.AddAsync(day + 1, day, [], server: server);
        return await _made.Target.ReadBackupAsync(servers.Length, CancellationToken.None);
    }
}
