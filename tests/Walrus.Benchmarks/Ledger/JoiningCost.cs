using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Journals;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Joining;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;
using Walrus.Support.Stores;

namespace Walrus.Benchmarks.Ledger;

/// <summary>Measures the time and memory that a new server needs to join a large ledger from a signed snapshot and become ready.</summary>
internal static class JoiningCost
{
    public static async Task<int> RunAsync(int blobs)
    {
        string folder = Directory.CreateTempSubdirectory("walrus-join-").FullName;
        try
        {
            (Dictionary<string, byte[]> answers, ulong height) = await PrepareAsync(blobs, folder);
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            using HttpListener member = new();
            string url = $"http://127.0.0.1:{FindPort()}/";
            member.Prefixes.Add(url);
            member.Start();
            _ = Task.Run(() => ServeAsync(member, answers));
            Console.WriteLine($"{blobs:N0} blobs, a snapshot of {answers[$"snapshots/{height}"].Length >> 20} MiB");
            return await JoinAsync(folder, url, height);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Builds the ledger, and returns the responses that a committee member would send, keyed by request path.</summary>
    private static async Task<(Dictionary<string, byte[]> Answers, ulong Height)> PrepareAsync(int blobs, string folder)
    {
        (BenchmarkNetwork network, LedgerMachine machine, Block last) = LedgerMemory.Fill(blobs);
        await File.WriteAllBytesAsync(Path.Combine(folder, "genesis.bin"), BcsFormat.ToBytes(network.Genesis));
        await using MemoryLedgerJournal journal = new();
        await new LedgerFounding(network.Genesis, new BlsAggregateVerifier()).FoundAsync(journal, default);
        long position = await journal.AppendAsync(1, [BcsFormat.ToBytes<JournalEntry>(new JournalEntry.Appended(last))]);
        EpochSnapshots snapshots = new(new(new LocalLedgerSnapshots(Path.Combine(folder, "member")), new MemoryLedgerSnapshots()), journal);
        await snapshots.WriteAsync(position, machine.BeginSnapshot().Write((ulong)position, 0, []), default);
        SnapshotSummary summary = await snapshots.SummarizeAsync(position, default);
        byte[] content = new byte[summary.Length];
        using MemoryStream filling = new(content);
        await foreach (ReadOnlyMemory<byte> piece in snapshots.ReadAsync(position, default))
            filling.Write(piece.Span);

        EpochTurn turn = EpochTurn.At(machine)!;
        Checkpoint checkpoint = new(turn.Header, Certify(network, turn.Outgoing, Checkpoint.MessageOf(turn.Header)));
        return (new()
        {
            ["handovers/1"] = BcsFormat.ToBytes(new CommitteeHandover(checkpoint, turn.Next)),
            ["snapshot"] = BcsFormat.ToBytes(Certify(network, turn.Next, summary.Message)),
            [$"snapshots/{summary.Height}"] = content,
            ["blocks"] = BcsFormat.ToBytes(new BlockRange(turn.Header, [])),
        }, summary.Height);
    }

    private static Certificate Certify(BenchmarkNetwork network, CommitteeRoster committee, ProtocolMessage message)
    {
        ConfirmationAggregator signatures = new(committee.Certifying, message);
        for (ushort i = 0; i < committee.Members.Length; i++)
        {
            var key = network.Nodes.Single(node => node.PublicKey == committee.Members[i].Key);
            signatures.Add(i, SignedMessage.Sign(key, message.Epoch, message.Body));
        }

        return signatures.TryCertify()!.ForLedger(committee.Members.Length);
    }

    private static async Task ServeAsync(HttpListener member, Dictionary<string, byte[]> answers)
    {
        while (member.IsListening)
        {
            HttpListenerContext call = await member.GetContextAsync();
            byte[]? answer = answers.GetValueOrDefault(call.Request.Url!.AbsolutePath["/v1/ledger/".Length..]);
            (call.Response.StatusCode, call.Response.ContentLength64) = (answer is null ? 404 : 200, answer?.Length ?? 0);
            await call.Response.OutputStream.WriteAsync(answer ?? []);
            call.Response.Close();
        }
    }

    private static async Task<int> JoinAsync(string folder, string ledger, ulong height)
    {
        // A node that is not in the genesis is assigned the next unused index.
        int port = FindPort();
        string[] arguments =
        [
            Path.Combine(AppContext.BaseDirectory, "Walrus.Server.dll"), "--roles", "node", "--node-name", "new", "--ledger", ledger,
            "--node-base-port", $"{port - 4}", "--genesis", Path.Combine(folder, "genesis.bin"), "--data", Path.Combine(folder, "new"),
        ];
        long start = Stopwatch.GetTimestamp();
        using Process server = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true })!;
        try
        {
            while (await server.StandardOutput.ReadLineAsync() is not ("ready" or null))
                server.Refresh();
            using HttpClient http = new() { BaseAddress = new Uri($"http://127.0.0.1:{port}"), Timeout = LedgerSource.Timeout };
            if ((await new LedgerSource(http).GetHeadAsync(default)).Height != height)
                throw new InvalidOperationException("The server did not join.");
            server.Refresh();
            Console.WriteLine($"ready after {Stopwatch.GetElapsedTime(start).TotalSeconds:F1} s; "
                + $"{server.TotalProcessorTime.TotalSeconds:F1} s of processor time; peak memory {server.PeakWorkingSet64 >> 20} MiB");
            return 0;
        }
        finally
        {
            server.Kill();
            await server.WaitForExitAsync();
        }
    }

    private static int FindPort()
    {
        using TcpListener probe = new(IPAddress.Loopback, 0);
        probe.Start();
        return ((IPEndPoint)probe.LocalEndpoint).Port;
    }
}
