using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.State;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Fees;

/// <summary>Estimates the bytes of memory that a transaction may add to the state (fees 1). Freed memory is not credited.</summary>
internal static class StateGrowth
{
    private const ulong Entry = 128;
    private const ulong AnyObject = 300;
    private const ulong Blob = 800;
    private const ulong Node = 2000;
    private const ulong End = 32;
    private const ulong AnyAttribute = 64;

    public static ulong Of(LedgerState state, Transaction transaction)
    {
        ulong bytes = 0;
        foreach (Command command in transaction.Commands)
            bytes += AnyObject * command.CreatedObjects + Of(state, command) + Of(AttributesOf(command));
        return bytes;
    }

    /// <summary>Returns the complete attribute map that a command contains, or null if it contains none.</summary>
    public static BlobAttributes? AttributesOf(Command command) => command switch
    {
        AddAttributes add => add.Attributes,
        ReplaceAttributes replace => replace.Attributes,
        AddPooledAttributes add => add.Attributes,
        ReplacePooledAttributes replace => replace.Attributes,
        _ => null,
    };

    private static ulong Of(LedgerState state, Command command) => command switch
    {
        TransferWal transfer => state.Accounts.Find(transfer.Recipient) is null ? Entry : 0,
        TransferObject or VoteWithStake or VoteForSlashing or VoteUpgrade => Entry,
        RegisterBlob or RegisterPooledBlob or AttestEventBlob => Blob,
        InvalidateBlobId or DeleteDeniedBlob => AnyObject,
        ExtendBlob or ExtendBlobWithReservation or ExtendSharedBlob or RenewBlob or RenewSharedBlob => End,
        SetAttribute set => OfAttribute(set.Key, set.Value),
        SetPooledAttribute set => OfAttribute(set.Key, set.Value),
        RegisterNode node => Node + Of(node.Profile),
        ChangeNodeProfile change => Of(change.Profile),
        _ => 0,
    };

    private static ulong Of(NodeProfile profile)
    {
        NodeMetadata about = profile.Metadata;
        ulong texts = Of(profile.Name) + Of(profile.Url) + Of(about.ImageUrl) + Of(about.ProjectUrl) + Of(about.Description);
        return texts + (ulong)profile.NetworkKey.Length + Of(about.Extra);
    }

    private static ulong Of(BlobAttributes? attributes) =>
        attributes?.Pairs.Aggregate(0UL, static (bytes, pair) => bytes + OfAttribute(pair.Key, pair.Value)) ?? 0;

    private static ulong OfAttribute(string key, string value) => AnyAttribute + Of(key) + Of(value);

    private static ulong Of(string text) => sizeof(char) * (ulong)text.Length;
}
