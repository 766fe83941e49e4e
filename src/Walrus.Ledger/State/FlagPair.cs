using Walrus.Core.Bcs;

namespace Walrus.Ledger.State;

/// <summary>
/// Packs two flags into a byte that earlier releases use for only the first flag. The second flag is set only when a newer feature adds a
/// field, so a state without that feature keeps its old serialized form.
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
