using System.Runtime.CompilerServices;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// Settings for sending requests to as few nodes as possible. Further nodes are asked only if the first ones cannot supply enough shards.
/// </summary>
/// <param name="Missing">Returns the number of shards that the caller still needs.</param>
/// <param name="Weigh">Returns the number of a node's shards.</param>
/// <param name="Patience">The time after which all remaining nodes are asked.</param>
internal sealed record FirstWave<TNode>(Func<int> Missing, Func<TNode, int> Weigh, TimeSpan Patience, TimeProvider Time);

/// <summary>Asks nodes concurrently, until the caller has enough responses.</summary>
internal static class QuorumRequests
{
    /// <summary>
    /// Sends a request to the nodes, and yields their responses as they arrive. If <paramref name="wave"/> is null, all nodes are asked at
    /// once. A request's exception propagates to the caller. When the caller stops enumerating, the pending requests are cancelled and
    /// awaited.
    /// </summary>
    public static async IAsyncEnumerable<(TNode Node, T Response)> AskAsync<TNode, T>(
        IEnumerable<TNode> nodes, Func<TNode, CancellationToken, Task<T>> ask, FirstWave<TNode>? wave,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task late = wave is null ? Task.CompletedTask : Task.Delay(wave.Patience, wave.Time, stop.Token);
        Queue<TNode> others = new(nodes);
        List<(TNode Node, Task<T> Response)> pending = [];
        try
        {
            for (SendRequests(); pending.Count > 0; SendRequests())
            {
                int next = pending.FindIndex(static request => request.Response.IsCompleted);
                if (next < 0)
                {
                    IEnumerable<Task> responses = pending.Select(static request => request.Response);
                    await Task.WhenAny(others.Count > 0 ? responses.Append(late) : responses).ConfigureAwait(false);
                    continue;
                }

                yield return (pending[next].Node, await pending[next].Response.ConfigureAwait(false));
                pending.RemoveAt(next);
            }
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            foreach ((_, Task response) in pending)
                await response.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        void SendRequests()
        {
            while (NeedsMore() && others.TryDequeue(out TNode? node))
                pending.Add((node, ask(node, stop.Token)));
        }

        bool NeedsMore() => wave is null || late.IsCompleted || pending.Sum(request => wave.Weigh(request.Node)) < wave.Missing();
    }
}
