using System.Globalization;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Operations.History;
using Walrus.S3.Catalog;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Tests when S3 learns of a restore of the ledger that has left its database untouched.</summary>
[LinuxOnly]
public sealed class RestoreNoticeTests : IAsyncDisposable
{
    private readonly RecoverySite _site = new();

    private ProgressTable Progress => _site.Services.GetRequiredService<ProgressTable>();

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    /// <summary>That note is all that a restore without names, or by release 1.3, has in common with the others.</summary>
    [Fact]
    public async Task The_note_beside_the_journal_counts_once_even_if_the_first_start_has_no_S3()
    {
        await FinishCheckAndStopAsync();
        await File.WriteAllTextAsync(
            Path.Combine(_site.Data, "ledger", "restored"), TimeProvider.System.GetUtcNow().ToString("O", CultureInfo.InvariantCulture));
        string[] withoutS3 = [.. _site.Arguments.Select(static word => word == "node,gateway,s3" ? "node,gateway" : word)];
        await (await HostedServer.StartAsync(withoutS3, environment: null, hardware: _site.Hardware)).StopAsync();

        await _site.RestartAsync();
        await Until("the check is due again", async () => !await IsStillFinishedAsync());

        await FinishCheckAsync();
        await _site.RestartAsync();
        await _site.Services.Job("s3_maintenance").SettleAsync(CancellationToken.None);
        Assert.True(await IsStillFinishedAsync());
    }

    [Fact]
    public async Task A_copy_of_the_data_folder_does_not_change_the_date_of_the_last_restore()
    {
        await _site.FoundAsync();
        await _site.StopAsync();
        _site.LoseDataFolder();
        await _site.RecoverAsync();
        DateTimeOffset? restored = _site.Services.GetRequiredService<HistoryFolder>().LastRestore;
        await _site.StopAsync();

        File.SetLastWriteTimeUtc(Path.Combine(_site.Data, "last-restore"), DateTime.UtcNow.AddDays(1));
        await _site.RestartAsync();

        Assert.NotNull(restored);
        Assert.Equal(restored, _site.Services.GetRequiredService<HistoryFolder>().LastRestore);
    }

    [Fact]
    public async Task A_recovery_from_the_disks_counts_although_the_database_is_put_back()
    {
        await FinishCheckAndStopAsync();
        Directory.Move(Path.Combine(_site.Data, "s3"), _site.PathOf("names"));
        _site.LoseDataFolder();
        (await _site.RunAsync("restore", "--from-disks")).Succeeded();
        TemporaryFolder.Copy(_site.PathOf("names"), Path.Combine(_site.Data, "s3"));

        await _site.RestartAsync();

        await Until("the check is due again", async () => !await IsStillFinishedAsync());
    }

    [Fact]
    public async Task A_vacuum_is_no_restore()
    {
        await FinishCheckAndStopAsync();
        SqliteConnectionStringBuilder file = new() { DataSource = Path.Combine(_site.Data, "s3", "names.db"), Pooling = false };
        await using (SqliteConnection database = new(file.ConnectionString))
        {
            await database.OpenAsync();
            await using SqliteCommand vacuum = new("VACUUM", database);
            await vacuum.ExecuteNonQueryAsync();
        }

        await _site.RestartAsync();

        Assert.True(await IsStillFinishedAsync());
    }

    private async Task FinishCheckAndStopAsync()
    {
        await _site.FoundAsync();
        await _site.Services.WaitForCopiesAsync(4);
        await FinishCheckAsync();
        await _site.StopAsync();
    }

    /// <summary>Saves an outcome that the real check never has.</summary>
    private async Task FinishCheckAsync()
    {
        await _site.Services.Job("s3_maintenance").StopAsync(CancellationToken.None);
        (_, long stamp) = await Progress.ReadAsync<Outcome>(ProgressTable.SnapshotCheck);
        await Progress.SaveAsync(ProgressTable.SnapshotCheck, stamp, new Outcome(IsFinal: true, IsOfTest: true), CancellationToken.None);
    }

    private async Task<bool> IsStillFinishedAsync() =>
        await Progress.ReadAsync<Outcome>(ProgressTable.SnapshotCheck) is { Value.IsOfTest: true };

    private sealed record Outcome(bool IsFinal, bool IsOfTest);
}
