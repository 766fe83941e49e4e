using Walrus.Dashboard.Development;
using Walrus.Gateway.Development;

namespace Walrus.Network.Tests.Dashboard.Development;

public sealed class FaultTests
{
    [Fact]
    public void The_fault_names_match_the_development_controls() =>
        Assert.Equal(
            NodeFault.Names.Order(StringComparer.Ordinal), Fault.All.Select(static fault => fault.Name).Order(StringComparer.Ordinal));
}
