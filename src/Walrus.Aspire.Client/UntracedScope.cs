using System.Diagnostics;
using OpenTelemetry;

namespace Walrus;

/// <summary>
/// Keeps a health check's requests out of the traces. The service records no span for them, and their <c>traceparent</c> header asks the
/// server not to record any either.
/// </summary>
internal sealed class UntracedScope : IDisposable
{
    private readonly IDisposable _suppression = SuppressInstrumentationScope.Begin();

    private readonly Activity _parent = new Activity("health check")
        .SetParentId(ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom(), ActivityTraceFlags.None)
        .Start();

    public void Dispose()
    {
        _parent.Dispose();
        _suppression.Dispose();
    }
}
