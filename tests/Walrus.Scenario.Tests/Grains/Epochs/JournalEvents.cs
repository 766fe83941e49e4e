using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Events;
using Walrus.Ledger.Journals;
using Walrus.Storage.Journals;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Grains.Epochs;

internal static class JournalEvents
{
    /// <summary>Replays a network's journal, and returns the events of all its transactions.</summary>
    public static async Task<List<EventBody>> ReadAsync(WalrusNetwork network)
    {
        List<EventBody> events = [];
        LedgerMachine machine = new(network.LedgerGenesis, new CertificateVerifier());
        await foreach (JournalRecord record in network.Journal.ReadAsync(0))
        {
            if (BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is JournalEntry.Appended { Block: { Header.Height: > 0 } block })
                events.AddRange(machine.Apply(block).SelectMany(static effects => effects.Events).Select(static item => item.Body));
        }

        return events;
    }
}
