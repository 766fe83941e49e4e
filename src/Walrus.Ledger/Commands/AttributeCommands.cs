using Walrus.Ledger.Blobs;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Attaches attributes to a blob that has none.</summary>
/// <param name="Blob">The blob object.</param>
/// <param name="Attributes">The attribute names and values.</param>
[Command(26)]
internal sealed partial record AddAttributes(ObjectArgument Blob, BlobAttributes Attributes) : Command
{
    internal override void Execute(TransactionContext context) => AttributeRules.Add(context, this);
}

/// <summary>Replaces the attributes of a blob.</summary>
/// <param name="Blob">The blob object.</param>
/// <param name="Attributes">The attribute names and values.</param>
[Command(27)]
internal sealed partial record ReplaceAttributes(ObjectArgument Blob, BlobAttributes Attributes) : Command
{
    internal override void Execute(TransactionContext context) => AttributeRules.Replace(context, this);
}

/// <summary>Removes all attributes of a blob. The blob must have attributes.</summary>
/// <param name="Blob">The blob object.</param>
[Command(28)]
internal sealed partial record TakeAttributes(ObjectArgument Blob) : Command
{
    internal override void Execute(TransactionContext context) => AttributeRules.Take(context, this);
}

/// <summary>Sets one attribute. An attribute that is overwritten moves to the end of the list.</summary>
/// <param name="Blob">The blob object.</param>
/// <param name="Key">The attribute name.</param>
/// <param name="Value">The attribute value.</param>
[Command(29)]
internal sealed partial record SetAttribute(ObjectArgument Blob, string Key, string Value) : Command
{
    internal override void Execute(TransactionContext context) => AttributeRules.Set(context, this);
}

/// <summary>Removes one attribute, which must exist.</summary>
/// <param name="Blob">The blob object.</param>
/// <param name="Key">The attribute name.</param>
[Command(30)]
internal sealed partial record RemoveAttribute(ObjectArgument Blob, string Key) : Command
{
    internal override void Execute(TransactionContext context) => AttributeRules.Remove(context, this);
}

/// <summary>Removes one attribute if it exists.</summary>
/// <param name="Blob">The blob object.</param>
/// <param name="Key">The attribute name.</param>
[Command(31)]
internal sealed partial record RemoveAttributeIfPresent(ObjectArgument Blob, string Key) : Command
{
    internal override void Execute(TransactionContext context) => AttributeRules.RemoveIfPresent(context, this);
}
