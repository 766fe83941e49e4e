namespace Walrus.Testing;

/// <summary>A fault that can be injected into a storage node. Every random choice is derived from the network's seed.</summary>
public enum TestFault
{
    /// <summary>The node stops.</summary>
    Kill,

    /// <summary>Clients, the gateway and other nodes cannot reach the node. It keeps running, and still signs for the ledger.</summary>
    Partition,

    /// <summary>Random bits are flipped in the node's stored slivers.</summary>
    BitRot,

    /// <summary>The node responds with incorrect bytes.</summary>
    Lie,

    /// <summary>The node responds slowly.</summary>
    Slow,

    /// <summary>The node fabricates its answers in storage challenges.</summary>
    Cheat,
}
