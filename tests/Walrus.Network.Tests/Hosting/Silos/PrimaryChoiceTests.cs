using Walrus.Storage.Postgres;
using Walrus.Storage.Postgres.Failover;

namespace Walrus.Network.Tests.Hosting.Silos;

public sealed class PrimaryChoiceTests
{
    private static readonly HostRole Silent = new(Failure: new TimeoutException());

    private readonly PrimaryChoice _choice = new(hosts: 3);
    private TimeSpan _now;

    [Fact]
    public void The_first_choice_waits_briefly_for_a_host_that_may_have_a_later_timeline()
    {
        // A process with little CPU gets its first answer late.
        _now += 2 * PrimaryChoice.FirstWait;
        Assert.Null(Hear(0, new HostRole(4)));
        Assert.Null(Hear(1, new HostRole(5)));
        _now += PrimaryChoice.FirstWait;
        Assert.Equal(1, Hear(0, new HostRole(4)));
    }

    [Fact]
    public void A_silent_primary_is_kept_until_another_is_promoted()
    {
        Begin();
        Assert.Equal(0, Hear(0, Silent));
        Assert.Equal(2, Hear(2, new HostRole(5)));
    }

    [Fact]
    public void A_primary_that_has_become_a_standby_is_not_used()
    {
        Begin();
        Assert.Null(Hear(0, HostRole.Standby));
    }

    [Fact]
    public void An_earlier_timeline_is_used_only_after_the_later_one_has_been_gone_for_a_while()
    {
        Begin();
        Assert.Equal(1, Hear(1, new HostRole(5)));
        _now += 2 * PrimaryChoice.Memory;
        Assert.Equal(1, Hear(0, new HostRole(4)));
        Assert.Equal(1, Hear(1, Silent));
        _now += PrimaryChoice.Memory;
        Assert.Equal(1, Hear(0, new HostRole(4)));
        _now += TimeSpan.FromSeconds(1);
        Assert.Equal(0, Hear(0, new HostRole(4)));
    }

    [Fact]
    public void Of_two_proxies_for_one_primary_the_working_one_is_kept()
    {
        Begin();
        Assert.Equal(0, Hear(1, new HostRole(4)));
        Assert.Equal(1, Hear(0, Silent));
        Assert.Equal(1, Hear(0, new HostRole(4)));
    }

    [Theory]
    [InlineData("Host=db", "db:5432")]
    [InlineData("Host=db:6432", "db:6432")]
    [InlineData("Host=a, b:5433,[::1]:5434,::2;Port=6432", "a:6432,b:5433,[::1]:5434,::2:6432")]
    public void Messages_name_each_host_with_its_own_port(string connection, string expected) =>
        Assert.Equal(expected, PostgresHosts.Describe(new(connection)));

    private void Begin()
    {
        Hear(0, new HostRole(4));
        Hear(1, HostRole.Standby);
        Assert.Equal(0, Hear(2, HostRole.Standby));
    }

    private int? Hear(int host, HostRole role)
    {
        _choice.Hear(host, role, _now);
        return _choice.Primary;
    }
}
