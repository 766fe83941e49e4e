using System.Net;

namespace Walrus.Network.Tests.Gateway.Resuming;

/// <summary>A request body that pauses after its first half.</summary>
internal sealed class PausingContent(byte[] half) : HttpContent
{
    private readonly TaskCompletionSource _pause = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void GoOn() => _pause.SetResult();

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, TestContext.Current.CancellationToken);

    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        await stream.WriteAsync(half, cancellationToken);
        await stream.FlushAsync(cancellationToken);
        await _pause.Task.WaitAsync(cancellationToken);
        await stream.WriteAsync(half, cancellationToken);
    }

    protected override bool TryComputeLength(out long length)
    {
        length = 2 * half.Length;
        return true;
    }
}
