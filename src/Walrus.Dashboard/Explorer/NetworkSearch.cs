using System.Globalization;
using System.Text.RegularExpressions;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Contents;
using Walrus.Dashboard.Views;
using Walrus.Dashboard.Watching;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Operations.Holders;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Dashboard.Explorer;

/// <summary>Something that a search term may mean.</summary>
internal sealed record SearchHit(string Title, string Link);

/// <param name="Hashes">How far the search for a block's hash got, or null if there was none.</param>
internal sealed record SearchResult(IReadOnlyList<SearchHit> Hits, ReceiptSearch? Hashes = null);

/// <summary>Finds everything that a term in the search box may mean. It lists only what exists.</summary>
internal sealed partial class NetworkSearch(LedgerReplica replica, LedgerBook book, ProposalBook proposals, StoredFiles files)
{
    /// <param name="before">Only blocks below this height are searched for a hash.</param>
    /// <exception cref="EventsUnreadableException">The event log is damaged, or its device has failed.</exception>
    public async Task<SearchResult> FindAsync(string text, long? before, NetworkMoment moment, CancellationToken cancellationToken)
    {
        if (replica.Read(machine => LedgerLookup.Find(machine, text)) is { } page)
            return new SearchResult([new SearchHit(text, page)]);
        ReceiptSearch? hashes = null;
        if (Bytes32.TryParse(text.StartsWith("0x", StringComparison.Ordinal) ? text[2..] : text, out Bytes32 bytes))
        {
            ObjectId id = new(bytes);
            string? link = replica.Read(machine => LedgerLookup.Find(machine, $"{id}"))
                ?? (await proposals.FindDecidedAsync(id, voter: null, cancellationToken) is null ? null : $"ledger/objects/{id}");
            hashes = link is null ? await book.SearchAsync(bytes, before, cancellationToken) : null;
            if ((hashes?.Height is { } height ? $"ledger/blocks/{height}" : link) is { } found)
                return new SearchResult([new SearchHit(text, found)]);
        }

        List<SearchHit> hits = [.. FindNumbered(text), .. FindNamed(text, moment)];
        if (await files.ListAsync(ulong.MaxValue, text, count: 1, cancellationToken) is [_, ..])
            hits.Add(new SearchHit($"Files and blobs that match “{text.Visible()}”", $"blobs?find={Uri.EscapeDataString(text)}"));
        return new SearchResult(hits, hashes);
    }

    private IEnumerable<SearchHit> FindNumbered(string text)
    {
        Match match = Numbered().Match(text);
        if (!long.TryParse(match.Groups["number"].Value, NumberStyles.AllowThousands, CultureInfo.InvariantCulture, out long number))
            yield break;
        (ulong head, uint epoch) = replica.Read(static machine => (machine.Head.Height, machine.Epoch.Value));
        if (!match.Groups["epoch"].Success && (ulong)number <= head)
            yield return new SearchHit($"Block {Words.Number(number)}", $"ledger/blocks/{number}");
        else if (match.Groups["epoch"].Success && number >= 1 && number <= epoch)
            yield return new SearchHit($"Epoch {Words.Number(number)}", $"epochs/{number}");
    }

    private IEnumerable<SearchHit> FindNamed(string text, NetworkMoment moment)
    {
        if (moment.FindAccount(text) is { } account)
            yield return new SearchHit($"Account: {moment.NameOf(account)}", $"ledger/accounts/{account}");
        foreach (StorageNode node in replica.Read(static machine => machine.Nodes()))
        {
            if (string.Equals(node.Name, text, StringComparison.OrdinalIgnoreCase))
                yield return new SearchHit($"Storage node {node.Name.AsChoice(node.Id)}", Notices.LinkOf(node.Id));
        }
    }

    [GeneratedRegex(
        @"^(block|(?<epoch>epoch))? *#?(?<number>[0-9]+|[0-9]{1,3}(,[0-9]{3})+)\z", RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex Numbered();
}
