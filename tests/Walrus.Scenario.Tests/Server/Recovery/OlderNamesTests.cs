using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Walrus.S3.Maintenance.Snapshots;
using Walrus.Scenario.Tests.Server.Disks;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Tests a database of S3's names that has lost its last commits, although the recovery copies have them.</summary>
[LinuxOnly]
public sealed class OlderNamesTests : IAsyncDisposable
{
    private readonly RecoverySite _site = new();

    private string Names => Path.Combine(_site.Data, "s3");

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_start_is_refused_and_the_copies_bring_the_changes_back(bool onlyDeletes)
    {
        await LoseCommitsAsync(() => onlyDeletes ? _site.Users.DeleteAsync("first-small") : _site.Users.PutBothSizesAsync("later"));
        byte[][] before = ReadNames();

        string refusal = await _site.RefusalAsync();

        Assert.Contains("S3's database lacks changes of the recovery copy", refusal, StringComparison.Ordinal);
        Assert.Contains("walrus restore --from-disks", refusal, StringComparison.Ordinal);
        Assert.Equal(before, ReadNames());
        await _site.RecoverAsync("--replace");
        await _site.RestartAsync();
        await _site.Users.VerifyAsync();
    }

    [Fact]
    public async Task The_operator_can_keep_the_older_database_and_the_copies_are_set_aside()
    {
        await LoseCommitsAsync(() => _site.Users.PutAsync("later", S3Users.Small));

        await _site.RestartAsync("--ledger-was-restored");

        Assert.Equal(HttpStatusCode.NotFound, await _site.Users.FindAsync("later"));
        await _site.Services.WaitForCopiesAsync(4);
        Assert.All(_site.Disks, static disk => Assert.Single(Directory.GetDirectories(RecoverySite.FolderOn(disk).Root, "replaced_*")));
        await _site.RestartAsync();
    }

    [Fact]
    public async Task A_database_that_is_older_than_a_snapshot_cannot_displace_the_copies()
    {
        await LoseCommitsAsync(async () =>
        {
            await _site.Users.PutAsync("later", S3Users.Small);
            await _site.Services.GetRequiredService<CatalogSnapshots>().TakeAsync(CancellationToken.None);
        });

        Assert.DoesNotContain("--ledger-was-restored", await _site.RefusalAsync("--ledger-was-restored"), StringComparison.Ordinal);

        await _site.RecoverAsync("--replace");
        await _site.RestartAsync();
        await _site.Users.VerifyAsync();
    }

    [Fact]
    public async Task A_database_that_is_unreadable_at_the_start_is_compared_once_it_opens()
    {
        await LoseCommitsAsync(() => _site.Users.PutAsync("later", S3Users.Small));
        Directory.Move(Names, _site.PathOf("away"));
        Directory.CreateDirectory(Path.Combine(Names, "names.db"));
        await _site.RestartAsync();

        Directory.Move(Names, _site.PathOf("obstacle"));
        Directory.Move(_site.PathOf("away"), Names);

        await _site.Gateway.WaitForAsync("the database is refused", static status => status.Has("s3_database_outdated"));
        await _site.StopAsync();
        await _site.RecoverAsync("--replace");
    }

    [Fact]
    public async Task Names_that_the_operator_has_restored_are_accepted()
    {
        await _site.FoundAsync();
        (await _site.RunAsync("backup", _site.Archive)).Succeeded();
        await _site.Users.PutAsync("later", S3Users.Small);
        await _site.Services.WaitForCopiesAsync(4);
        await _site.StopAsync();

        (await _site.RunAsync("restore", _site.Archive, "--replace", "--only", "names")).Succeeded();
        await _site.RestartAsync();

        Assert.Equal(HttpStatusCode.NotFound, await _site.Users.FindAsync("later"));
    }

    private byte[][] ReadNames() => [.. Directory.GetFiles(Names).Order(StringComparer.Ordinal).Select(File.ReadAllBytes)];

    /// <summary>Makes a change that reaches the copies but no snapshot. Then puts back the database's files from before it.</summary>
    private async Task LoseCommitsAsync(Func<Task> change)
    {
        await _site.FoundAsync();
        await _site.Services.Job("s3_maintenance").StopAsync(CancellationToken.None);
        CatalogSnapshots snapshots = _site.Services.GetRequiredService<CatalogSnapshots>();
        await snapshots.TakeAsync(CancellationToken.None);
        _site.Services.GetRequiredService<Walrus.S3.S3Setup>().SavesAtStop = false;
        TemporaryFolder.Copy(Names, _site.PathOf("older"));
        await change();
        await _site.Services.WaitForCopiesAsync(4);
        await _site.StopAsync();
        Directory.Delete(Names, recursive: true);
        Directory.Move(_site.PathOf("older"), Names);
    }
}
