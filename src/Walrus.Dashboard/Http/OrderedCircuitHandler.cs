using Microsoft.AspNetCore.Components.Server.Circuits;

namespace Walrus.Dashboard.Http;

/// <summary>Handles a browser's messages in the order in which they arrived.</summary>
/// <remarks>
/// Blazor queues events on the circuit's dispatcher, but handles the acknowledgement of a render at once. On a busy machine, the
/// acknowledgement can overtake a click or a keystroke and remove its event handler, so that the event is lost. With this handler,
/// Blazor no longer ends a circuit that acknowledges a render that was never sent, which gains the browser nothing.
/// </remarks>
internal sealed class OrderedCircuitHandler : CircuitHandler
{
    public override Func<CircuitInboundActivityContext, Task> CreateInboundActivityHandler(Func<CircuitInboundActivityContext, Task> next)
    {
        // In a Blazor Web App, Blazor calls this method on the circuit's dispatcher.
        TaskFactory dispatcher = new(TaskScheduler.FromCurrentSynchronizationContext());
        return activity => dispatcher.StartNew(() => next(activity), TaskCreationOptions.HideScheduler).Unwrap();
    }
}
