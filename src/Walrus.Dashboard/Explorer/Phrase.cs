using System.Runtime.CompilerServices;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Transactions;

namespace Walrus.Dashboard.Explorer;

/// <summary>A piece of a sentence.</summary>
/// <param name="Text">What it says; names of nodes are put in when it is shown.</param>
/// <param name="Subject">A blob, an account or an object that it names, so that it can lead there; null for plain text.</param>
public readonly record struct PhrasePart(string Text, object? Subject = null);

/// <summary>A sentence about the ledger whose names lead to what they name: made from an interpolated string.</summary>
[InterpolatedStringHandler]
public sealed class Phrase(int literalLength, int formattedCount)
{
    private readonly List<PhrasePart> _parts = new(literalLength == 0 ? formattedCount : 2 * formattedCount + 1);

    /// <summary>Its pieces.</summary>
    public IReadOnlyList<PhrasePart> Parts => _parts;

    /// <summary>The text between the names.</summary>
    public void AppendLiteral(string text) => _parts.Add(new PhrasePart(text));

    /// <summary>Text from a user or a number in words.</summary>
    public void AppendFormatted(string? text) => _parts.Add(new PhrasePart(text?.Visible() ?? ""));

    /// <summary>A number.</summary>
    public void AppendFormatted(long number) => AppendFormatted(Views.Words.Number(number));

    /// <summary>An epoch.</summary>
    public void AppendFormatted(Epoch epoch) => AppendFormatted(Views.Words.Number(epoch.Value));

    /// <summary>A blob.</summary>
    public void AppendFormatted(BlobId blob) => Name(blob, blob.ToString());

    /// <summary>An account.</summary>
    public void AppendFormatted(Address account) => Name(account, account.ToString());

    /// <summary>An object: a node's is shown by its name.</summary>
    public void AppendFormatted(ObjectId item) => Name(item, item.ToString());

    /// <summary>An object that a command works on.</summary>
    public void AppendFormatted(ObjectArgument item)
    {
        if (ObjectId.TryParse(item.ToString(), out ObjectId id))
            AppendFormatted(id);
        else
            AppendFormatted("the new object");
    }

    /// <summary>A pool, or the bucket around it.</summary>
    public void AppendFormatted(PoolArgument pool) => AppendFormatted(pool.Target);

    /// <summary>The sentence as plain text.</summary>
    public override string ToString() => string.Concat(_parts.Select(static part => part.Text));

    /// <summary>Another phrase, with its links.</summary>
    internal void AppendFormatted(Phrase phrase) => _parts.AddRange(phrase._parts);

    private void Name(object subject, string text) => _parts.Add(new PhrasePart(Views.Words.Ends(text), subject));
}
