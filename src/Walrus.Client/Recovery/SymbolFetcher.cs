using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Recovery;

namespace Walrus.Client.Recovery;

/// <summary>
/// Fetches symbols of one lost sliver from individual nodes. It verifies every symbol, and reports nodes that send invalid symbols.
/// </summary>
internal sealed class SymbolFetcher(
    LostSliver lost, StorageNodeClients clients, BoundedWork work, NodeReputation reputation, RecoveryTally tally)
{
    /// <summary>Requests one symbol for each source sliver, and returns the symbols that the node has.</summary>
    /// <exception cref="StorageNodeException">The node failed, has none of the symbols, or sent an invalid response.</exception>
    public async Task<IReadOnlyList<GeneralRecoverySymbol>> FetchAsync(
        CommitteeMember node, IReadOnlyList<SliverIndex> sources, CancellationToken cancellationToken)
    {
        int bytes = (int)Math.Min(int.MaxValue, sources.Count * RecoveryCost.OfSymbol(lost.Metadata));
        using NodeReputation.Watch watch = reputation.Begin(node, bytes);
        try
        {
            // Request proofs along the other axis, which can prove that the sliver is inconsistent (data plane 11.2).
            SymbolFilter filter = new SymbolFilter.Cells([.. sources.Select(lost.CellWith)], lost.Axis.Orthogonal());
            using PooledBytes body = await clients.For(node)
                .GetRecoverySymbolsAsync(lost.Metadata.BlobId, filter, lost.Metadata.SymbolSize, cancellationToken).ConfigureAwait(false);
            tally.Read(body.Memory.Length);
            GeneralRecoverySymbol[] symbols =
                await work.RunAsync(() => Verify(node, sources, body.Memory.Span), cancellationToken).ConfigureAwait(false);
            watch.Succeeded();
            return symbols;
        }
        catch (StorageNodeException exception)
        {
            reputation.Failed(node, lost.Metadata.BlobId, pair: null, lost.Axis, exception);
            throw;
        }
    }

    private GeneralRecoverySymbol[] Verify(CommitteeMember node, IReadOnlyList<SliverIndex> sources, ReadOnlySpan<byte> body)
    {
        try
        {
            BcsReader reader = new(body);
            GeneralRecoverySymbol[] symbols = reader.Vector<GeneralRecoverySymbol>();
            reader.End();
            HashSet<SliverIndex> asked = [.. sources];
            foreach (GeneralRecoverySymbol symbol in symbols)
            {
                SymbolVerifier.Verify(symbol, lost.Axis, lost.Index, lost.Metadata);
                if (symbol.TargetAxis != lost.Axis || !asked.Remove(symbol.SourceIndex))
                    throw new BcsException($"symbol {symbol.Id} was not asked for");
            }

            return symbols;
        }
        catch (ProtocolException ex)
        {
            throw new InvalidNodeAnswerException(
                node.Url, $"The symbols of {lost.Axis} sliver {lost.Index} of blob {lost.Metadata.BlobId} are wrong: {ex.Message}", ex);
        }
    }
}
