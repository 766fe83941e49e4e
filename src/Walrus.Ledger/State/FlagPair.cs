using Walrus.Core.Bcs;

namespace Walrus.Ledger.State;

/// <summary>
/// Packs two flags into the byte that earlier releases use for the first flag alone. The second flag indicates a field that only a feature
/// sets, so a state without that feature serializes as before.
/// </summary>
internal static class FlagPair
{
    public static void Write(BcsWriter writer, bool first, bool second) => writer.U8((byte)((first ? 1 : 0) | (second ? 2 : 0)));

    public static bool Read(ref BcsReader reader, out bool second)
    {
        byte flags = reader.U8();
        if (flags > 3)
            throw new BcsException($"{flags} is not a pair of flags.");
        second = (flags & 2) != 0;
        return (flags & 1) != 0;
    }
}
