using Walrus.Core.Hashing;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.State;

/// <summary>Hashes the entire ledger state for snapshots and tests.</summary>
internal static class StateHasher
{
    private static ReadOnlySpan<byte> Tag => "walrus-cloud/state/1"u8;

    public static Bytes32 Hash(LedgerState state)
    {
        Blake2b256Hasher hasher = Begin();
        foreach (ReadOnlyMemory<byte> frame in StateFormat.Write(state))
            hasher.Update(frame.Span);
        return hasher.Finish();
    }

    /// <summary>Creates a hasher for the state hash. The caller passes it the bytes that <see cref="StateFormat"/> writes.</summary>
    public static Blake2b256Hasher Begin()
    {
        Blake2b256Hasher hasher = new();
        hasher.Update(Tag);
        return hasher;
    }
}
