using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Server;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Storage.Journals;

namespace Walrus.Scenario.Tests.Server.Following;

/// <summary>Tests the followers of an orderer that prunes its journal.</summary>
public sealed class PrunedSourceTests
{
    private static readonly string[] Small = ["--journal-size", "16KiB"];
    private static readonly string[] Founding = ["--epoch", "3d", .. Small], Following = ["--dev", "true", .. Small];

    [Fact]
    public async Task An_absent_follower_holds_the_journal_for_a_week_and_then_continues_from_a_snapshot_as_a_new_one_does()
    {
        await using TwoOperators operators = await TwoOperators.StartAsync(Founding);
        IServiceProvider founder = operators.Founder.Services;
        await founder.SettleJournalAsync();
        BlobId early = await operators.StoreAsync([1, 2]);
        HostedServer follower = await operators.StartFollowerAsync(operators.GatewayUrl, Following);
        await operators.ReachedAsync(follower);
        await follower.Services.SettleJournalAsync();
        for (int epoch = 0; epoch < 3; epoch++)
        {
            await AdvanceAsync(operators);
            await operators.ReachedAsync(follower);
            await follower.Services.WaitForSignedSnapshotAsync();
        }

        await founder.PruneAsync();
        await follower.Services.PruneAsync();
        await operators.StoreAsync([3]);
        ulong last = await operators.ReachedAsync(follower);
        await follower.DisposeAsync();

        await AdvanceAsync(operators);
        JournalBody held = await AdvanceAsync(operators);
        Assert.Equal("a follower", held.WaitsFor);
        Assert.InRange(held.FirstBlock, 2ul, last);
        await AdvanceAsync(operators);
        await founder.PruneAsync(beyond: last + 1);

        await AssertFollowsAsync();
        Directory.Delete(operators.FollowerData, recursive: true);
        await AssertFollowsAsync();
        await AssertRewindsAsync(operators);

        async Task AssertFollowsAsync()
        {
            for (int start = 0; start < 2; start++)
            {
                BlobId late = await operators.StoreAsync(Guid.NewGuid().ToByteArray());
                await using HostedServer returned = await operators.StartFollowerAsync(operators.GatewayUrl, Following);
                await operators.ReachedAsync(returned);
                WalrusTestClient reader = new(returned.Gateway);
                Assert.Equal([1, 2], await reader.ReadAsync(early));
                Assert.Equal(16, (await reader.ReadAsync(late)).Length);
                Assert.NotEqual(ILedgerJournal.Whole, await returned.Services.GetRequiredService<ILedgerJournal>().GetFirstAsync());
            }
        }
    }

    [Fact, Suite(Suite.Backups)]
    public async Task A_follower_that_keeps_its_whole_journal_drops_it_only_when_it_is_told_to_skip()
    {
        string[] whole = ["--dev", "true", "--journal-size", "unlimited"];
        await using TwoOperators operators = await TwoOperators.StartAsync(Founding);
        await operators.StoreAsync([1]);
        await using (HostedServer early = await operators.StartFollowerAsync(operators.GatewayUrl, whole))
            await operators.ReachedAsync(early);
        await LeaveBehindAsync(operators);

        await using (HostedServer waiting = await operators.StartFollowerAsync(operators.GatewayUrl, whole))
            Assert.Equal(ILedgerJournal.Whole, await FirstOfAsync(waiting));

        await operators.ReachedAsync(await operators.StartFollowerAsync(operators.GatewayUrl, [.. whole, "--join-from-snapshot", "true"]));
    }

    [Fact, Suite(Suite.Backups)]
    public async Task A_follower_of_another_history_skips_only_after_it_has_set_its_journal_aside()
    {
        await using TwoOperators operators = await TwoOperators.StartAsync(Founding);
        string older = $"{operators.FounderData}-older";
        await operators.Founder.DisposeAsync();
        TemporaryFolder.Copy(operators.FounderData, older);
        await operators.StartFounderAsync(Founding);
        await operators.AdvanceAsync(epochs: 1);
        await operators.StoreAsync([1]);
        await using (HostedServer ahead = await operators.StartFollowerAsync(operators.GatewayUrl, Following))
            await operators.ReachedAsync(ahead);
        await operators.Founder.DisposeAsync();
        Directory.Delete(operators.FounderData, recursive: true);
        Directory.Move(older, operators.FounderData);
        await operators.StartFounderAsync(Founding);
        BlobId other = await operators.StoreAsync([2]);
        await LeaveBehindAsync(operators);

        await using (HostedServer waiting = await operators.StartFollowerAsync(operators.GatewayUrl, Following))
            Assert.Equal(ILedgerJournal.Whole, await FirstOfAsync(waiting));

        HostedServer rewound = await operators.StartFollowerAsync(operators.GatewayUrl, [.. Following, "--ledger-was-restored"]);
        await operators.ReachedAsync(rewound);
        Assert.Equal([2], await new WalrusTestClient(rewound.Gateway).ReadAsync(other));
        Assert.Equal(
            (await new LedgerClient(operators.Founder.Gateway).GetHandoverAsync(new Epoch(1))).Checkpoint.Header,
            (await new LedgerClient(rewound.Gateway).GetHandoverAsync(new Epoch(1))).Checkpoint.Header);
    }

    private static ValueTask<long> FirstOfAsync(HostedServer server) =>
        server.Services.GetRequiredService<ILedgerJournal>().GetFirstAsync();

    /// <summary>Lets a follower's week pass, and prunes the founder's journal.</summary>
    private static async Task LeaveBehindAsync(TwoOperators operators)
    {
        await operators.Founder.Services.SettleJournalAsync();
        for (int epoch = 0; epoch < 3; epoch++)
            await AdvanceAsync(operators);
        await operators.Founder.Services.PruneAsync();
    }

    /// <summary>Puts an older copy of the founder back, and lets the follower go back to it with its beginning.</summary>
    private static async Task AssertRewindsAsync(TwoOperators operators)
    {
        string older = $"{operators.FounderData}-older";
        await operators.Founder.DisposeAsync();
        TemporaryFolder.Copy(operators.FounderData, older);
        await operators.StartFounderAsync(Founding);
        await operators.StoreAsync([4]);
        await using (HostedServer ahead = await operators.StartFollowerAsync(operators.GatewayUrl, Following))
            await operators.ReachedAsync(ahead);
        await operators.Founder.DisposeAsync();
        Directory.Delete(operators.FounderData, recursive: true);
        Directory.Move(older, operators.FounderData);
        await operators.StartFounderAsync(Founding);
        BlobId other = await operators.StoreAsync([5]);

        HostedServer rewound = await operators.StartFollowerAsync(operators.GatewayUrl, [.. Following, "--ledger-was-restored"]);

        await operators.ReachedAsync(rewound);
        Assert.Equal([5], await new WalrusTestClient(rewound.Gateway).ReadAsync(other));
    }

    private static async Task<JournalBody> AdvanceAsync(TwoOperators operators)
    {
        for (int i = 0; i < 12; i++)
            await operators.StoreAsync(Guid.NewGuid().ToByteArray());
        await operators.AdvanceAsync(epochs: 1);
        await operators.Founder.Services.WaitForSignedSnapshotAsync();
        return await operators.Founder.Services.SettleJournalAsync();
    }
}
