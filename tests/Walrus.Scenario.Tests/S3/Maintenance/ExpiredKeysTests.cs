using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

public sealed class ExpiredKeysTests : IAsyncLifetime
{
    private WalrusNetwork _network = null!;
    private TestBucket _root = null!;

    private DateTimeOffset Now => _network.Clock.Read().Now;

    private CatalogDatabase Catalog => _root.Service<CatalogDatabase>();

    public async ValueTask InitializeAsync()
    {
        _network = await WalrusNetwork.StartAsync(new() { Nodes = 4, Epoch = TimeSpan.FromDays(90), LikeProduction = true });
        _root = await TestBucket.CreateAsync(_network);
    }

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task A_key_leaves_the_list_thirty_days_after_its_end_unless_its_user_would_end_with_it()
    {
        await _root.WithKeyAsync(new("ended", Expires: Now.AddHours(1)));
        await _root.WithKeyAsync(new("later", Expires: Now.AddDays(2)));
        await _root.WithKeyAsync(new("lasting"));
        await _root.WithKeyAsync(new("last", User: "bob", Expires: Now.AddHours(1)));
        await _root.WithKeyAsync(new("spare", User: "bob", Expires: Now.AddMinutes(30)));

        await AdvanceAsync(TimeSpan.FromHours(3), TimeSpan.FromDays(29));
        Assert.Equal(["ended", "later", "lasting", "last", "spare"], await ListAsync());
        await AdvanceAsync(TimeSpan.FromHours(26));

        Assert.Equal(["later", "lasting", "last"], await ListAsync());
        await _root.PutAsync("shared", [1], "x-amz-grant-read: id=bob");
    }

    [Fact]
    public async Task A_backup_from_before_its_end_was_set_does_not_revive_a_key_whose_entry_displaces_no_leaked_one()
    {
        TestBucket leaked = await _root.WithKeyAsync(new(AccessKey: "leaked")), retired = await _root.WithKeyAsync(new("retired"));
        List<StoredKey> before = await Catalog.QueryAsync(AccessKeyTable.ListKeysAsync);
        await _root.DeleteAsync($"/_walrus/keys/{leaked.Key!.AccessKey}");
        using MemoryStream backup = await SaveAsync();
        await _root.ChangeKeyAsync(retired, new(Expires: Now.AddHours(1)));
        await AdvanceAsync(TimeSpan.FromHours(3), TimeSpan.FromDays(31));

        await RestoreAsync(backup);

        (await retired.SendAsync("GET ")).Is("403 InvalidAccessKeyId");
        string[] entries = await Catalog.QueryAsync(RevokedKeys.ListRevokedKeysAsync);
        Assert.Equal(before.Select(static key => RevokedKeys.EntryOf(key.Id, key.Created.ToUnixTimeMilliseconds())).Reverse(), entries);
    }

    [Fact]
    public async Task A_key_that_an_old_backup_brings_back_with_its_former_end_can_be_extended_again()
    {
        TestBucket app = await _root.WithKeyAsync(new("app", Expires: Now.AddHours(1)));
        using MemoryStream backup = await SaveAsync();
        await AdvanceAsync(TimeSpan.FromHours(3));
        await _root.ChangeKeyAsync(app, new(NeverExpires: true));
        await AdvanceAsync(TimeSpan.FromDays(31));

        await RestoreAsync(backup);
        Assert.Equal(["app"], await ListAsync());
        await AdvanceAsync(TimeSpan.FromHours(3), TimeSpan.FromHours(3));

        await _root.ChangeKeyAsync(app, new(NeverExpires: true));
        (await app.SendAsync("GET ")).Is("200");
    }

    private async Task AdvanceAsync(params TimeSpan[] steps)
    {
        foreach (TimeSpan step in steps)
            await _network.Clock.AdvanceAsync(step);
    }

    private async Task<MemoryStream> SaveAsync()
    {
        MemoryStream rows = new();
        await Catalog.ReadAsync(db => SnapshotFormat.SaveAsync(db, rows, onlyChanges: false));
        rows.Position = 0;
        return rows;
    }

    /// <summary>Takes those steps of a backup's restore that concern keys.</summary>
    private Task RestoreAsync(Stream rows) => Catalog.WriteAsync(
        async db =>
        {
            string[] revoked = await db.ListRevokedKeysAsync();
            await SnapshotFormat.LoadAsync(db, rows);
            await db.RevokeAgainAsync(revoked);
        },
        CancellationToken.None);

    private async Task<IEnumerable<string>> ListAsync() =>
        (await _root.GetAsync("/_walrus/keys")).Json(S3Json.Default.S3KeyBodyArray).Select(static key => key.Name).OfType<string>();
}
