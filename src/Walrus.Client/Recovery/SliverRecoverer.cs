using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Core.Recovery;
using Walrus.Core.Slivers;

namespace Walrus.Client.Recovery;

/// <summary>
/// Recovers lost slivers individually from other nodes' symbols, verifying every symbol. Each recovery reads about one sliver's worth of
/// data instead of the whole blob. Use one instance per process; it is thread-safe.
/// </summary>
internal sealed class SliverRecoverer
{
    // This keeps the request line well below the servers' length limit.
    private const int SymbolsPerRequest = 256;

    private readonly StorageNodeClients _clients;
    private readonly BoundedWork _work;
    private readonly TimeProvider _time;

    /// <summary>Creates a recoverer.</summary>
    /// <param name="work">Runs symbol verification and sliver decoding.</param>
    /// <param name="tally">Counts the bytes read and recovered.</param>
    /// <param name="options">The thresholds for slow responses and failed nodes.</param>
    /// <param name="observer">An observer that is notified when a node fails.</param>
    public SliverRecoverer(
        StorageNodeClients clients, BoundedWork work, TimeProvider time, RecoveryTally tally,
        BlobReaderOptions? options = null, INodeObserver? observer = null)
    {
        _clients = clients;
        _work = work;
        _time = time;
        Reputation = new NodeReputation(options ?? new BlobReaderOptions(), time, observer);
        Tally = tally;
    }

    internal NodeReputation Reputation { get; init; }

    /// <summary>The cost of recovery so far.</summary>
    public RecoveryTally Tally { get; }

    /// <summary>Recovers and verifies a sliver.</summary>
    /// <param name="lost">The sliver to recover.</param>
    /// <param name="committee">The nodes that hold the blob.</param>
    /// <param name="self">The node that lost the sliver, which is not queried.</param>
    /// <exception cref="BlobUnavailableException">Too few nodes returned symbols.</exception>
    /// <exception cref="InconsistentSliverException">The blob was written incorrectly; the exception has the proof.</exception>
    public async Task<Sliver> RecoverAsync(LostSliver lost, CommitteeSnapshot committee, ObjectId self, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(lost);
        ArgumentNullException.ThrowIfNull(committee);
        SymbolFetcher fetcher = new(lost, _clients, _work, Reputation, Tally);
        Dictionary<SliverIndex, GeneralRecoverySymbol> symbols = lost.Own.Take(lost.Needed).ToDictionary(static own => own.SourceIndex);
        SliverRequests<GeneralRecoverySymbol> requests =
            new(symbols, lost.Needed, lost.Sources(committee, self, Reputation.IsSuspect), _time)
            {
                Fetch = fetcher.FetchAsync,
                IndexOf = static symbol => symbol.SourceIndex,
                SliversPerRequest = SymbolsPerRequest,
                SlowAfter = Reputation.SlowAfter(bytes: 0),
            };
        if (!await requests.RunAsync(cancellation).ConfigureAwait(false))
        {
            string shortage = $"{symbols.Count} of {lost.Needed} symbols of {lost.Axis} sliver {lost.Index} are available";
            throw new BlobUnavailableException(lost.Metadata.BlobId, shortage, requests.Failures);
        }

        Sliver sliver = await _work.RunAsync(() => Decode(lost, symbols.Values), cancellation).ConfigureAwait(false);
        Tally.Recovered(lost.Metadata, lost.Axis);
        return sliver;
    }

    private static Sliver Decode(LostSliver lost, IReadOnlyCollection<GeneralRecoverySymbol> symbols)
    {
        IEnumerable<DecodingSymbol> verified = symbols.Select(static symbol => symbol.Symbol);
        Sliver sliver = SliverRecovery.Decode(verified, lost.Axis, lost.Index, lost.Metadata.SymbolSize, lost.Metadata.Parameters);
        // The symbols were already verified. If the sliver is still invalid, the slower method produces the inconsistency proof.
        return SliverVerifier.Check([sliver], lost.Metadata)[0] == SliverFault.None
            ? sliver
            : SliverRecovery.Recover(symbols, lost.Axis, lost.Index, lost.Metadata);
    }
}
