using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Rendering;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;

namespace Walrus.Dashboard.Explorer;

/// <summary>Shows a sentence with its links. Nodes and known accounts appear by name.</summary>
public sealed class Say : ComponentBase
{
    /// <summary>The sentence.</summary>
    [Parameter, EditorRequired]
    public Phrase Phrase { get; set; } = null!;

    /// <summary>The network view, which provides the names.</summary>
    [CascadingParameter]
    public NetworkView View { get; set; } = null!;

    /// <inheritdoc/>
    protected override void BuildRenderTree(RenderTreeBuilder builder)
    {
        foreach (PhrasePart part in Phrase.Parts)
        {
            if (Find(part) is not (string link, string name))
            {
                builder.AddContent(0, part.Text);
                continue;
            }

            builder.OpenElement(1, "a");
            builder.AddAttribute(2, "href", link);
            builder.AddAttribute(3, "title", part.Subject!.ToString());
            builder.AddContent(4, name);
            builder.CloseElement();
        }
    }

    private (string Link, string Name)? Find(PhrasePart part) => part.Subject switch
    {
        BlobId blob => ($"blobs/{blob}", part.Text),
        Address account => ($"ledger/accounts/{account}", View.Moment.NameOf(account) ?? part.Text),
        ObjectId item when FindName(item) is { } name => (Notices.LinkOf(item), name),
        ObjectId item => ($"ledger/objects/{item}", part.Text),
        _ => null,
    };

    private string? FindName(ObjectId item) => View.Moment.Ledger.Nodes.GetValueOrDefault(item)?.Name;
}
