using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Walrus.Grains;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Replication.Replica;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Grains.Upgrades;

public sealed class ReleasedExceptionNamesTests
{
    [Fact]
    public async Task Exceptions_travel_between_silos_under_the_names_of_release_1_6()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 1, Shards = 4 });
        Serializer serializer = network.Services(0).GetRequiredService<Serializer>();

        byte[] sent = serializer.SerializeToArray<Exception>(new LedgerBehindException(new LedgerHaltedException("halted")));

        string text = Encoding.UTF8.GetString(sent);
        Assert.Contains("Walrus.Grains.Ledger.LedgerBehindException,Walrus.Grains", text, StringComparison.Ordinal);
        Assert.DoesNotContain("Walrus.Runtime", text, StringComparison.Ordinal);
        LedgerBehindException received = Assert.IsType<LedgerBehindException>(serializer.Deserialize<Exception>(sent));
        Assert.IsType<LedgerHaltedException>(received.InnerException);
    }

    [Theory]
    [InlineData("Walrus.Grains.Ledger.LedgerForkedException,Walrus.Grains")]
    [InlineData("Walrus.Grains.Ledger.WrongNetworkException,Walrus.Grains")]
    [InlineData("Walrus.Grains.Checkpoints.BlobNotPermanentException,Walrus.Grains")]
    [InlineData("Walrus.Http.RefusalException,Walrus.Http")]
    [InlineData("Walrus.Client.Founding.KeyMissingException,Walrus.Ledger")]
    public void An_exception_that_has_moved_is_known_by_its_name_in_release_1_6(string released)
    {
        ReleasedExceptionNames names = new();

        Assert.True(names.TryParse(released, out Type type));
        Assert.True(names.TryFormat(type, out string sent));
        Assert.Equal(released, sent);
    }
}
