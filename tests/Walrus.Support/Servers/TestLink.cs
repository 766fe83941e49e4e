using System.Net;
using System.Net.Sockets;

namespace Walrus.Support.Servers;

/// <summary>What a link does with bytes.</summary>
public enum LinkState
{
    /// <summary>It passes them on.</summary>
    Open,

    /// <summary>It swallows them, as a firewall does that drops packets.</summary>
    Silent,

    /// <summary>It resets every connection.</summary>
    Resetting,
}

/// <summary>A way to a server on loopback that can be slow, fall silent, or break. Counts what the server sends.</summary>
public sealed class TestLink : IAsyncDisposable
{
    private const int PieceBytes = 16 << 10;

    private readonly int _target;
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly List<Socket> _sockets = [];
    private readonly Task _accepting;
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private LinkState _state;
    private long _received;

    /// <summary>A link to this port of the loopback address.</summary>
    public TestLink(int target)
    {
        _target = target;
        _listener.Start();
        Port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        _accepting = AcceptAsync();
    }

    /// <summary>Where it begins.</summary>
    public int Port { get; }

    /// <summary>Most bytes a second from the server on each connection; null: as fast as it goes.</summary>
    public int? BytesPerSecond { get; set; }

    /// <summary>Bytes that came from the server.</summary>
    public long Received => Interlocked.Read(ref _received);

    /// <summary>What it does, for connections that exist as well.</summary>
    public LinkState State
    {
        get => _state;
        set
        {
            _state = value;
            if (value == LinkState.Resetting)
                Reset();
            Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        _listener.Dispose();
        Reset();
        await _accepting;
        _stopping.Dispose();
    }

    private void Reset()
    {
        lock (_sockets)
        {
            foreach (Socket socket in _sockets)
                socket.Close(timeout: 0);
            _sockets.Clear();
        }
    }

    private async Task AcceptAsync()
    {
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                Socket client = await _listener.AcceptSocketAsync(_stopping.Token);
                _ = ServeAsync(client);
            }
            catch (Exception over) when (over is OperationCanceledException or SocketException or ObjectDisposedException)
            {
                return;
            }
        }
    }

    private async Task ServeAsync(Socket client)
    {
        if (_state == LinkState.Resetting)
        {
            client.Close(timeout: 0);
            return;
        }

        // Nagle's algorithm would hold back the last piece of an answer for 40 ms.
        client.NoDelay = true;
        Socket server = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        lock (_sockets)
            _sockets.AddRange([client, server]);
        try
        {
            await server.ConnectAsync(IPAddress.Loopback, _target, _stopping.Token);
            await Task.WhenAny(PassAsync(client, server, isAnswer: false), PassAsync(server, client, isAnswer: true));
        }
        catch (Exception over) when (over is OperationCanceledException or SocketException)
        {
            // The server refuses: so does the link.
        }
        finally
        {
            client.Dispose();
            server.Dispose();
        }
    }

    private async Task PassAsync(Socket from, Socket to, bool isAnswer)
    {
        byte[] piece = new byte[PieceBytes];
        // A slow link is slow for programs that no test's clock moves.
        TimeProvider time = TimeProvider.System;
        try
        {
            for (int read; (read = await from.ReceiveAsync(piece, _stopping.Token)) > 0;)
            {
                for (Task changed = _changed.Task; _state == LinkState.Silent; changed = _changed.Task)
                    await changed.WaitAsync(_stopping.Token);
                if (isAnswer)
                    Interlocked.Add(ref _received, read);
                if (isAnswer && BytesPerSecond is { } rate)
                    await Task.Delay(TimeSpan.FromSeconds((double)read / rate), time, _stopping.Token);
                await to.SendAsync(piece.AsMemory(0, read), _stopping.Token);
            }
        }
        catch (Exception over) when (over is OperationCanceledException or SocketException or ObjectDisposedException)
        {
            // One end is gone: the other goes too.
        }
    }
}
