using System.Runtime.CompilerServices;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Transactions;

namespace Walrus.Dashboard.Explorer;

/// <summary>A piece of a sentence.</summary>
/// <param name="Text">The text. Node names are substituted when it is rendered.</param>
/// <param name="Subject">The blob, account or object to link to, or null for plain text.</param>
public readonly record struct PhrasePart(string Text, object? Subject = null);

/// <summary>A sentence about the ledger, built from an interpolated string, whose identifiers are rendered as links.</summary>
[InterpolatedStringHandler]
public sealed class Phrase(int literalLength, int formattedCount)
{
    private readonly List<PhrasePart> _parts = new(literalLength == 0 ? formattedCount : 2 * formattedCount + 1);

    /// <summary>The parts of the sentence.</summary>
    public IReadOnlyList<PhrasePart> Parts => _parts;

    /// <summary>Appends literal text.</summary>
    public void AppendLiteral(string text) => _parts.Add(new PhrasePart(text));

    /// <summary>Appends user-supplied text or a formatted value.</summary>
    public void AppendFormatted(string? text) => _parts.Add(new PhrasePart(text?.Visible() ?? ""));

    /// <summary>Appends a number.</summary>
    public void AppendFormatted(long number) => AppendFormatted(Views.Words.Number(number));

    /// <summary>Appends an epoch.</summary>
    public void AppendFormatted(Epoch epoch) => AppendFormatted(Views.Words.Number(epoch.Value));

    /// <summary>Appends a link to a blob.</summary>
    public void AppendFormatted(BlobId blob) => Name(blob, blob.ToString());

    /// <summary>Appends a link to an account.</summary>
    public void AppendFormatted(Address account) => Name(account, account.ToString());

    /// <summary>Appends a link to an object. A node is shown by its name.</summary>
    public void AppendFormatted(ObjectId item) => Name(item, item.ToString());

    /// <summary>Appends a command's object argument.</summary>
    internal void AppendFormatted(ObjectArgument item)
    {
        if (ObjectId.TryParse(item.ToString(), out ObjectId id))
            AppendFormatted(id);
        else
            AppendFormatted("the new object");
    }

    /// <summary>Appends a pool, or the bucket that wraps it.</summary>
    internal void AppendFormatted(PoolArgument pool) => AppendFormatted(pool.Target);

    /// <summary>Returns the sentence as plain text.</summary>
    public override string ToString() => string.Concat(_parts.Select(static part => part.Text));

    /// <summary>Appends another phrase, including its links.</summary>
    internal void AppendFormatted(Phrase phrase) => _parts.AddRange(phrase._parts);

    private void Name(object subject, string text) => _parts.Add(new PhrasePart(Views.Words.Ends(text), subject));
}
