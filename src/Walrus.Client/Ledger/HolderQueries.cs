using System.Runtime.CompilerServices;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Ledger;

/// <summary>Reads stakes, yields and proposals from the ledger API.</summary>
internal static class HolderQueries
{
    /// <summary>Lists all stakes of an account, in id order.</summary>
    /// <param name="before">The epoch before which each stake's earnings begin, or null for the latest.</param>
    public static async IAsyncEnumerable<StakeBody> ListStakesAsync(
        this LedgerClient ledger, Address owner, uint? before, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string path = $"/v1/ledger/accounts/{owner}/stakes?limit=1000{(before is null ? "" : $"&before={before}")}";
        ObjectId? after = null;
        do
        {
            string page = after is null ? path : $"{path}&after={after}";
            StakePageBody body = await ledger.GetJsonAsync(page, ApiJson.Read<StakePageBody>, cancellationToken).ConfigureAwait(false);
            if (after is { } last && body.After?.CompareTo(last) <= 0)
                throw new LedgerApiException("The ledger API's list of stakes does not end.");
            foreach (StakeBody stake in body.Stakes)
                yield return stake;
            after = body.After;
        }
        while (after is not null);
    }

    public static Task<YieldsBody> GetYieldsAsync(this LedgerClient ledger, CancellationToken cancellationToken) =>
        ledger.GetJsonAsync("/v1/ledger/yields", ApiJson.Read<YieldsBody>, cancellationToken);

    public static Task<ProposalsBody> GetProposalsAsync(this LedgerClient ledger, CancellationToken cancellationToken) =>
        ledger.GetJsonAsync("/v1/ledger/proposals", ApiJson.Read<ProposalsBody>, cancellationToken);

    /// <summary>Also asks how an account voted on the proposals that have been decided.</summary>
    public static Task<ProposalsBody> GetProposalsAsync(this LedgerClient ledger, Address? voter, CancellationToken cancellationToken) =>
        voter is null
            ? ledger.GetProposalsAsync(cancellationToken)
            : ledger.GetJsonAsync($"/v1/ledger/proposals?voter={voter}", ApiJson.Read<ProposalsBody>, cancellationToken);

    /// <summary>
    /// Returns the id of a node that is given by its name or its id, or null if no node has that name. An id is never looked up, because
    /// anybody can register a node whose name is another node's id.
    /// </summary>
    public static async Task<ObjectId?> FindNodeIdAsync(this LedgerClient ledger, string node, CancellationToken cancellationToken)
    {
        if (ObjectId.TryParse(node, out ObjectId id))
            return id;
        StakingBody all = await ledger.GetJsonAsync("/v1/ledger/nodes", ApiJson.Read<StakingBody>, cancellationToken).ConfigureAwait(false);
        return all.Nodes.FirstOrDefault(known => known.Name == node)?.Id;
    }
}
