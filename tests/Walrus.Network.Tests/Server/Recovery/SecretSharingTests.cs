using Walrus.Hosting.Recovery.Keys;

namespace Walrus.Network.Tests.Server.Recovery;

public sealed class SecretSharingTests
{
    private static readonly byte[] AllBytes = [.. Enumerable.Range(0, 256).Select(static value => (byte)value)];

    [Fact]
    public void Any_two_shares_give_the_secret()
    {
        SecretShare[] shares = SecretSharing.Split(AllBytes, SecretSharing.MaxShares);

        foreach (SecretShare first in shares[..4])
            Assert.All(shares.Except([first]), second => Assert.Equal(AllBytes, SecretSharing.Combine(first, second)));
    }

    [Fact]
    public void Each_share_of_a_fixed_secret_takes_every_value() => Assert.All(
        SecretSharing.Split(new byte[20_000], count: 10), static share => Assert.Equal(AllBytes, share.Y.Distinct().Order()));

    /// <summary>Uses known products in the AES field GF(256): 0x57 * 0x83 = 0xc1, and 0x57 * 0x13 = 0xfe.</summary>
    [Fact]
    public void Shares_are_points_in_the_field_of_AES() =>
        Assert.Equal([42], SecretSharing.Combine(new SecretShare(0x83, [0xc1 ^ 42]), new SecretShare(0x13, [0xfe ^ 42])));
}
