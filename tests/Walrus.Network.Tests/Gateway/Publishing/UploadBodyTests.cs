using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Time.Testing;
using Walrus.Core.Parameters;
using Walrus.Gateway.Publishing;
using Walrus.Runtime.Http;
using Walrus.Storage.Spooling;

namespace Walrus.Network.Tests.Gateway.Publishing;

/// <summary>Tests slow request bodies, using a fake clock.</summary>
public sealed class UploadBodyTests : IAsyncDisposable
{
    private static readonly TimeSpan Silence = TimeSpan.FromMinutes(10);

    private readonly FakeTimeProvider _time = new();
    private readonly Pipe _client = new();
    private readonly BlobSpool _spool = new("nowhere");

    [Fact]
    public async Task An_upload_may_pause_repeatedly_if_each_pause_is_below_the_idle_limit()
    {
        Task receiving = ReceiveAsync();
        for (int piece = 1; piece <= 5; piece++)
        {
            // Advance by less than half of the idle limit, because the clock may advance twice before the reader resets its timer.
            _time.Advance(0.4 * Silence);
            await _client.Writer.WriteAsync(new byte[10], TestContext.Current.CancellationToken);
            await Until("the bytes are spooled", () => _spool.Length == piece * 10);
        }

        await _client.Writer.CompleteAsync();
        await receiving;
        Assert.Equal(50, _spool.Length);
    }

    [Fact]
    public async Task An_upload_that_exceeds_the_idle_limit_fails_with_408()
    {
        Task receiving = ReceiveAsync();
        await _client.Writer.WriteAsync(new byte[10], TestContext.Current.CancellationToken);
        await Until("the bytes are spooled", () => _spool.Length == 10);
        _time.Advance(Silence);
        _time.Advance(Silence);
        RefusalException refused = await Assert.ThrowsAsync<RefusalException>(() => receiving);
        Assert.Equal(StatusCodes.Status408RequestTimeout, refused.StatusCode);
    }

    public ValueTask DisposeAsync() => _spool.DisposeAsync();

    private Task ReceiveAsync()
    {
        DefaultHttpContext http = new();
        http.Features.Set<IRequestBodyPipeFeature>(new Body(_client.Reader));
        return new UploadBody(http).CopyToAsync(_spool, new BodyLimit(1000, new RedStuffParameters(10)), Silence, _time);
    }

    private sealed class Body(PipeReader reader) : IRequestBodyPipeFeature
    {
        public PipeReader Reader => reader;
    }
}
