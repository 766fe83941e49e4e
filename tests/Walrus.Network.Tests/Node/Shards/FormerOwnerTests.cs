using Microsoft.Extensions.Time.Testing;
using Walrus.Client.Committees;
using Walrus.Core.Parameters;
using Walrus.Node.Shards;

namespace Walrus.Network.Tests.Node.Shards;

public sealed class FormerOwnerTests
{
    [Theory]
    [InlineData(1000, 1, false)]
    [InlineData(4_000_000, 3, false)]
    [InlineData(1000, 10, true)]
    public void A_source_that_is_correct_but_slow_is_avoided_for_a_while(long bytes, int seconds, bool isAvoided)
    {
        FakeTimeProvider time = new();
        CommitteeMember member = new(default, "node-0", new Uri("http://node-0.test"), publicKey: default, shards: []);
        FormerOwner owner = new(member, new RedStuffParameters(10), time);

        for (int response = 0; response < 100; response++)
            owner.RecordSpeed(bytes, TimeSpan.FromSeconds(seconds));

        Assert.Equal(isAvoided, owner.IsAvoided);
        time.Advance(TimeSpan.FromMinutes(11));
        Assert.False(owner.IsAvoided);
    }
}
