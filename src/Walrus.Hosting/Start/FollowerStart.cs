using Walrus.Client.Http;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Core.Messages;
using Walrus.Hosting.Options;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Following;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Start;

/// <summary>Prepares the journal of a process that follows another operator's ledger, and holds its connections to the contacts.</summary>
internal sealed class FollowerStart : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private readonly HttpMessageHandler _sockets = HttpHandlers.Create(static sockets => sockets.ConnectTimeout = TimeSpan.FromSeconds(5));

    public FollowerStart(ServerOptions options) => Settings = new([.. options.LedgerUrls.Select(Connect)])
    {
        FollowsAnyClock = options.FollowsAnyClock,
        CatchesUp = options.ClockCatchUp,
    };

    public FollowSettings Settings { get; }

    /// <summary>Writes the genesis into an empty journal.</summary>
    public static async Task FoundAsync(ILedgerJournal journal, Genesis genesis, CancellationToken cancellationToken)
    {
        try
        {
            if (await journal.GetHeadAsync(cancellationToken) == 0)
                await new LedgerFounding(genesis, new BlsAggregateVerifier()).FoundAsync(journal, cancellationToken);
            await journal.ReleaseWriterAsync();
        }
        catch (JournalLockedException)
        {
            // Another process of this operator shares the journal, and is writing the same genesis.
        }
    }

    /// <summary>
    /// Makes this process the writer of a shared journal that must continue from a snapshot. Returns false if there is no need for that,
    /// or once another process has done it.
    /// </summary>
    public static async Task<bool> LockIfLeftBehindAsync(
        ILedgerJournal journal, Func<Task<bool>> isLeftBehind, TimeProvider time, CancellationToken cancellationToken)
    {
        for (bool isFirst = true; await isLeftBehind(); isFirst = false)
        {
            try
            {
                // The previous writer may just have done it.
                await journal.AcquireWriterAsync(cancellationToken);
                return await isLeftBehind();
            }
            catch (JournalLockedException)
            {
                if (isFirst)
                {
                    await Console.Error.WriteLineAsync(
                        "The shared journal must continue from a snapshot, and this process waits for the one that writes it. If that one "
                        + "is not starting too, stop all processes and start them again.",
                        cancellationToken);
                }

                await Task.Delay(Pause, time, cancellationToken);
            }
        }

        return false;
    }

    /// <summary>
    /// Returns the contacts for use before the ledger is open. Connections to genesis nodes are pinned to their network keys.
    /// </summary>
    public IEnumerable<LedgerSource> Reach(Genesis genesis, IStorageNodeConnector nodes) => Settings.Contacts.Select(contact =>
        genesis.Nodes.FirstOrDefault(node => !node.NetworkKey.IsEmpty && new Uri(node.Url) == contact.Url) is { } pinned
            ? LedgerSource.OfNode(nodes, contact.Url, pinned.NetworkKey)
            : contact);

    public void Dispose() => _sockets.Dispose();

    private LedgerSource Connect(Uri url) =>
        new(new HttpClient(_sockets, disposeHandler: false) { BaseAddress = url, Timeout = LedgerSource.Timeout });
}
