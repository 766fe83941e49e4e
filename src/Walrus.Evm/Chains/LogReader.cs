using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;

namespace Walrus.Evm.Chains;

/// <summary>
/// Reads a contract's events in block ranges that the provider accepts. Providers have no common error for an oversized range, so any error
/// halves the range. The range grows again after a number of successful requests.
/// </summary>
internal sealed class LogReader(Chain chain, EvmAddress contract, Bytes32[][] topics)
{
    private const ulong LongestRange = 1 << 17;
    private const int SuccessesToGrow = 16;

    private ulong _range = LongestRange;
    private int _successes;

    /// <summary>
    /// Reads the events of one range that ends at or before <paramref name="to"/>, and returns them with the range's last block.
    /// </summary>
    public async Task<(ChainLog[] Logs, ulong Last)> ReadSomeAsync(ulong from, ulong to, CancellationToken cancellationToken)
    {
        while (true)
        {
            ulong length = Math.Min(_range, to - from + 1);
            try
            {
                ChainLog[] logs = await chain.GetLogsAsync(contract, topics, from, from + length - 1, cancellationToken);
                if (length == _range && ++_successes == SuccessesToGrow)
                    (_range, _successes) = (Math.Min(2 * _range, LongestRange), 0);
                return (logs, from + length - 1);
            }
            catch (ChainException ex) when (length > 1 && ex is not RateLimitException)
            {
                (_range, _successes) = (length / 2, 0);
                // The request may have failed because the range was too large, but an unreachable server should cause only one timeout.
                if (ex is ChainUnreachableException)
                    throw;
            }
        }
    }
}
