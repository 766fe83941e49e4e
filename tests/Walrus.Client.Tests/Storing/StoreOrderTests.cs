using System.Collections.Immutable;
using Walrus.Client.Ledger;
using Walrus.Client.Storing;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Tests.Storing;

public sealed class StoreOrderTests
{
    [Theory]
    [InlineData(24, 53, 8)]
    [InlineData(14 * 24, 53, 2)]
    [InlineData(1, 53, 53)]
    [InlineData(1, 400, 169)]
    public void Default_lifetime_is_at_least_seven_days_or_the_network_maximum(int epochHours, uint mostEpochs, uint epochs)
    {
        LedgerInfo info = new(default, new Epoch(3), "ChangeDone", 7, mostEpochs, 1, 1, 1, []);
        NetworkDetails network = new(
            info, DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch, TimeSpan.FromHours(epochHours),
            ImmutableArray<MemberDetails>.Empty, null);
        Assert.Equal(epochs, StoreOrder.Usual(network).Epochs);
    }
}
