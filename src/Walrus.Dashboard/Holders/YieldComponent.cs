using Microsoft.AspNetCore.Components;
using Walrus.Client.Json;
using Walrus.Dashboard.Views;
using Walrus.Ledger.Blocks;
using Walrus.Runtime.Operations.Holders;
using Walrus.Runtime.Replication.History;

namespace Walrus.Dashboard.Holders;

/// <summary>A part of a page that shows the nodes' yields, and reads them again after each block.</summary>
public abstract class YieldComponent : ComponentBase
{
    private LedgerHead? _head;

    /// <summary>The current view of the network.</summary>
    [CascadingParameter]
    public NetworkView View { get; set; } = null!;

    private protected YieldsBody? Yields { get; private set; }

    /// <summary>The reason why the yields cannot be read, or null.</summary>
    private protected string? Trouble { get; private set; }

    [Inject]
    private YieldBook Book { get; set; } = null!;

    /// <inheritdoc/>
    protected override async Task OnParametersSetAsync()
    {
        if (ReferenceEquals(_head, View.Moment.Ledger.Head))
            return;
        LedgerHead head = _head = View.Moment.Ledger.Head;
        try
        {
            YieldsBody yields = await Book.CompareAsync(CancellationToken.None);
            // A later block's answer may have arrived first.
            if (Yields is null || ReferenceEquals(_head, head))
                (Yields, Trouble) = (yields, null);
        }
        catch (EventsUnreadableException)
        {
            (Yields, Trouble) = (null, "This server cannot read the past epochs. The page Status says why.");
        }
    }
}
