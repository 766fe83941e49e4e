namespace Walrus.Evm.Chains;

/// <summary>Something on a chain failed. The message is for the user, and has neither a key nor the path of the chain's URL.</summary>
internal class ChainException(string message, Exception? cause = null) : Exception(message, cause);

/// <summary>The RPC server gave no usable answer, so a transaction may or may not have reached it.</summary>
internal sealed class ChainUnreachableException(string message, Exception? cause = null) : ChainException(message, cause);

/// <summary>The RPC server answered with an error.</summary>
/// <param name="message">What it said.</param>
/// <param name="revert">What a contract reverted with; null if the error is not a revert.</param>
internal sealed class RpcException(string message, byte[]? revert = null) : ChainException(message)
{
    public byte[]? Revert => revert;
}
