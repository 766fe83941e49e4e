using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Walrus.Client.Http;
using Walrus.Core.Parameters;
using Walrus.Gateway.Publishing;
using Walrus.Network.Support.Gateway;
using Walrus.Network.Support.Gateway.Publishing;
using Walrus.Runtime.Http;
using Walrus.Storage.Spooling;

namespace Walrus.Network.Tests.Gateway.Publishing;

/// <summary>Tests a gateway whose disk fills up and is then freed.</summary>
[Collection(GatewayCollection.Name)]
public sealed class FullDiskTests(GatewayFixture fixture)
{
    private readonly Warnings _log = new();
    private long _free;

    [Fact]
    public async Task A_full_disk_rejects_uploads_immediately_and_is_logged_once()
    {
        UploadIntake intake = new(
            new BodyLimit(100_000, new RedStuffParameters(10)), new SpoolSpace("nowhere", freeBytes: _ => _free),
            Limiters.Create(1), TimeSpan.FromMinutes(1), TimeProvider.System);
        PublisherEndpoints endpoint = new TestPublisher(fixture.Network).Endpoints(intake, _log);
        for (int upload = 0; upload < 3; upload++)
        {
            (int code, byte[] answer) = await PutAsync(endpoint);
            Assert.Equal(503, code);
            Assert.True(ErrorEnvelope.TryParse(answer, code, out ErrorEnvelope? envelope));
            Assert.Equal("DISK_FULL", envelope.Reason);
            Assert.Contains("disk is full", envelope.Message, StringComparison.Ordinal);
        }

        Assert.Equal(1, _log.Count);
        _free = 1 << 20;
        Assert.Equal(200, (await PutAsync(endpoint)).Code);
        _free = 0;
        Assert.Equal(503, (await PutAsync(endpoint)).Code);
        Assert.Equal(2, _log.Count);
    }

    private static async Task<(int Code, byte[] Answer)> PutAsync(PublisherEndpoints endpoint)
    {
        using MemoryStream answer = new();
        DefaultHttpContext http =
            new() { Request = { Body = new MemoryStream(Encoding.UTF8.GetBytes("a small body")) }, Response = { Body = answer } };
        await endpoint.StoreAsync(http);
        return (http.Response.StatusCode, answer.ToArray());
    }

    private sealed class Warnings : ILogger<PublisherEndpoints>
    {
        public int Count { get; private set; }

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) => Count++;
    }
}
