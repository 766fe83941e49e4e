namespace Walrus.Client.Tests.Network;

/// <summary>The faults that can be injected into a node or its connection.</summary>
internal enum NodeFault
{
    None,

    /// <summary>Connections are refused.</summary>
    Refuse,

    /// <summary>Requests never get a response.</summary>
    Hang,

    /// <summary>One byte of every response body is corrupted.</summary>
    Lie,

    /// <summary>Response bodies are well-formed, but belong to a different sliver or blob.</summary>
    Swap,

    /// <summary>Response bodies are cut off halfway.</summary>
    Truncate,

    /// <summary>Response bodies never end.</summary>
    Endless,

    /// <summary>The node responds with an internal server error.</summary>
    Fail,

    /// <summary>The connection is reset during uploads.</summary>
    BreakUploads,

    /// <summary>The node has only the official routes.</summary>
    NoBundles,

    /// <summary>The node has no bundle routes, and resets the connection instead of reading such a request's body.</summary>
    ResetBundles,

    /// <summary>One byte of every bundle of symbols is corrupted, but whole slivers are correct.</summary>
    LieInSymbols,

    /// <summary>The node is overloaded.</summary>
    Busy,

    /// <summary>The node holds reads for a storage challenge.</summary>
    Paused,
}
