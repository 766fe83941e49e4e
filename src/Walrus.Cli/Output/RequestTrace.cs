using System.Diagnostics;
using System.Globalization;
using Walrus.Client.Http;

namespace Walrus.Cli.Output;

/// <summary>
/// Writes a line of JSON for each HTTP request of a command. The trace id is sent to the gateway, so it can be used to find the gateway's
/// own traces.
/// </summary>
internal sealed class RequestTrace : IDisposable
{
    private const string HttpSource = "System.Net.Http";

    private readonly StreamWriter _file;
    private readonly ActivityListener _listener;
    private bool _isClosed;

    /// <summary>Starts tracing to a file, and overwrites the file if it exists.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public RequestTrace(string path)
    {
        _file = new StreamWriter(path);
        _listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == HttpSource,
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = Write,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _listener.Dispose();
        lock (_file)
        {
            _isClosed = true;
            _file.Dispose();
        }
    }

    /// <summary>Writes the line of a finished request.</summary>
    /// <remarks>Disposing the listener does not wait for its running callbacks, so a request can still arrive afterwards.</remarks>
    internal void Write(Activity request)
    {
        byte[] line = WalrusJson.ToUtf8(json =>
        {
            json.WriteStartObject();
            json.WriteString("start", request.StartTimeUtc.ToString("O", CultureInfo.InvariantCulture));
            json.WriteNumber("durationMs", Math.Round(request.Duration.TotalMilliseconds, 3));
            json.WriteString("traceId", request.TraceId.ToHexString());
            foreach ((string name, object? value) in request.TagObjects)
                json.WriteString(name, Convert.ToString(value, CultureInfo.InvariantCulture));
            json.WriteEndObject();
        });
        lock (_file)
        {
            if (!_isClosed)
                _file.WriteLine(System.Text.Encoding.UTF8.GetString(line));
        }
    }
}
