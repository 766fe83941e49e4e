using Walrus.Testing;

namespace Walrus.Network.Support;

internal static class NetworkClient
{
    extension(WalrusNetwork network)
    {
        public WalrusTestClient Client => new(network.Gateway);
    }
}
