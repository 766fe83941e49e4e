using Microsoft.Extensions.Time.Testing;
using Walrus.Grains.Blobs;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Network.Tests.Grains.Blobs;

public sealed class BlobGrainTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly SharedResult Failure = new(null, "INSUFFICIENT_CONFIRMATIONS", "no quorum");
    private static readonly SharedResult Success =
        new(new CreatedBlob(default, default, default, default, default, default, 1, "registerFromScratch", 0, 1, null));

    private readonly FakeTimeProvider _time = new();
    private readonly StoreClaim _leader = Claim();
    private readonly BlobGrain _grain;

    // The replica is omitted, because coordination does not use it.
    public BlobGrainTests() => _grain = new BlobGrain(null!, new NetworkClock(_time));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Waiting_request_shares_an_identical_result_or_becomes_the_next_leader(bool succeeds)
    {
        Assert.True(await LeadsAsync(_leader) && await LeadsAsync(_leader));
        Task<StoreTurn> equal = _grain.JoinAsync(Claim(), wait: true),
            other = _grain.JoinAsync(Claim() with { Fingerprint = "other" }, wait: true);
        Assert.False(equal.IsCompleted || other.IsCompleted);
        await _grain.FinishAsync(_leader, succeeds ? Success : Failure);
        Assert.Same(succeeds ? Success : Failure, (await equal).Result);
        Assert.True((await other).Leads);
    }

    [Fact]
    public async Task Leader_is_replaced_only_after_its_lease_expires_and_its_late_failure_is_ignored()
    {
        await LeadsAsync(_leader);
        _time.Advance(9 * Second);
        await _grain.RenewAsync(_leader.Operation);
        _time.Advance(9 * Second);
        Task<StoreTurn> successor = _grain.JoinAsync(Claim(), wait: true);
        Assert.False(successor.IsCompleted);
        _time.Advance(2 * Second);
        Assert.True((await successor).Leads);
        await _grain.RenewAsync(_leader.Operation);
        await _grain.FinishAsync(_leader, Failure);
        Assert.True(await _grain.JoinAsync(Claim(), wait: false) is { Leads: false, Result: null });
    }

    [Theory]
    [InlineData(true, 61, false, true)]
    [InlineData(true, 59, false, false)]
    [InlineData(true, 0, true, true)]
    [InlineData(false, 61, true, false)]
    public async Task Past_result_is_shared_only_with_slow_uploads_and_retries(bool succeeded, int age, bool hasKey, bool isShared)
    {
        await LeadsAsync(_leader);
        await _grain.FinishAsync(_leader, succeeded ? Success : Failure);
        _time.Advance(60 * Second);
        StoreTurn turn = await _grain.JoinAsync(Claim() with { Age = age * Second, HasKey = hasKey }, wait: false);
        Assert.Equal((isShared, !isShared), (turn.Result is not null, turn.Leads));
    }

    private async Task<bool> LeadsAsync(StoreClaim claim) => (await _grain.JoinAsync(claim, wait: false)).Leads;

    private static StoreClaim Claim() => new(Guid.NewGuid(), "equal", Second, HasKey: false);
}
