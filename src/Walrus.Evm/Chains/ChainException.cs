namespace Walrus.Evm.Chains;

/// <summary>
/// An operation on a chain failed. The message is shown to users, so it never contains a key or the path of the chain's URL.
/// </summary>
internal class ChainException(string message, Exception? cause = null) : Exception(message, cause);

/// <summary>The RPC server gave no usable response, so a transaction may or may not have reached it.</summary>
internal class ChainUnreachableException(string message, Exception? cause = null) : ChainException(message, cause);

/// <summary>The provider's rate limit was exceeded. This does not mean that the request itself is invalid.</summary>
internal sealed class RateLimitException(string message) : ChainUnreachableException(message);

/// <summary>
/// Thrown when a call's gas was estimated against a block that predates the call's proof. The chain must produce a new block first.
/// </summary>
internal sealed class IdleChainException(string message, Exception cause) : ChainException(message, cause);

/// <summary>The RPC server returned an error.</summary>
/// <param name="message">The error message.</param>
/// <param name="revert">The contract's revert data, or null if the error is not a revert.</param>
internal sealed class RpcException(string message, byte[]? revert = null) : ChainException(message)
{
    public byte[]? Revert => revert;
}
