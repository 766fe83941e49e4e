using System.Collections.Concurrent;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Walrus.Dashboard.Http;

namespace Walrus.Network.Tests.Dashboard.Http;

public sealed class OrderedCircuitHandlerTests
{
    [Fact]
    public async Task An_acknowledgement_does_not_overtake_a_click_that_waits_for_a_render()
    {
        Dispatcher dispatcher = Dispatcher.CreateDefault();
        ConcurrentQueue<string> handled = [];
        Func<CircuitInboundActivityContext, Task> acknowledge = await dispatcher.InvokeAsync(() =>
            new OrderedCircuitHandler().CreateInboundActivityHandler(_ =>
            {
                handled.Enqueue("acknowledgement");
                return Task.CompletedTask;
            }));

        Task[] messages = [];
        Thread connection = new(() => messages = [dispatcher.InvokeAsync(() => handled.Enqueue("click")), acknowledge(null!)]);
        // Both messages arrive while a render occupies the dispatcher.
        await dispatcher.InvokeAsync(() =>
        {
            connection.Start();
            connection.Join();
        });
        await Task.WhenAll(messages);

        Assert.Equal(["click", "acknowledgement"], handled);
    }
}
