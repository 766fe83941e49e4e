namespace Walrus.Network.Tests.Gateway;

/// <summary>Addresses to which tests send objects. They are constants, so that attributes can use them.</summary>
internal static class Recipients
{
    public const string One = "0x1111111111111111111111111111111111111111111111111111111111111111";
    public const string Other = "0x2222222222222222222222222222222222222222222222222222222222222222";
}
