using Microsoft.Extensions.Logging;
using Walrus.Consensus.Messages;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Storage.Devices;

namespace Walrus.Runtime.Consensus.Monitoring;

/// <summary>Two conflicting votes that one node signed for the same step.</summary>
internal sealed record Evidence(ObjectId Node, uint Epoch, Vote First, Vote Second);

/// <summary>
/// Stores one double vote for each node: the first one from the latest epoch in which the node voted twice. This is sufficient proof, and
/// limits how much a node can make this process store.
/// </summary>
internal sealed partial class EvidenceLog(ConsensusDependencies parts, ILogger<EvidenceLog> logger)
{
    private const string Suffix = ".double-vote";

    private volatile Evidence[] _all = [];

    public IReadOnlyList<Evidence> All => _all;

    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        IStorageDevice device = parts.Device.Value;
        foreach (string name in device.List().Where(static name => name.EndsWith(Suffix, StringComparison.Ordinal)))
        {
            try
            {
                using IStorageFile file = device.Open(name, FileAccess.Read);
                byte[] bytes = new byte[file.Length];
                await file.ReadAsync(0, bytes, cancellationToken);
                _all = [.. _all, Decode(bytes)];
            }
            catch (Exception ex) when (ex is BcsException or IOException)
            {
                Log.Unusable(logger, name, device.Location, ex.Message);
            }
        }
    }

    public void Add(Evidence evidence)
    {
        if (_all.Any(known => known.Node == evidence.Node && known.Epoch >= evidence.Epoch))
            return;
        _all = [.. _all.Where(known => known.Node != evidence.Node), evidence];
        SaveAsync(evidence).Ignore();
    }

    private static Evidence Decode(byte[] bytes)
    {
        BcsReader reader = new(bytes);
        (ObjectId node, uint epoch) = (ObjectId.Read(ref reader), reader.U32());
        return (MessageFormat.Read(ref reader), MessageFormat.Read(ref reader)) is (Vote first, Vote second)
            ? new Evidence(node, epoch, first, second)
            : throw new BcsException("Expected two votes.");
    }

    private async Task SaveAsync(Evidence evidence)
    {
        BcsWriter writer = new();
        writer.Value(evidence.Node);
        writer.U32(evidence.Epoch);
        MessageFormat.Write(writer, evidence.First);
        MessageFormat.Write(writer, evidence.Second);
        (IStorageDevice device, string name) = (parts.Device.Value, $"{evidence.Node}{Suffix}");
        try
        {
            using IStorageFile file = device.List().Contains(name) ? device.Open(name, FileAccess.ReadWrite) : device.Create(name);
            await file.WriteAsync(0, [writer.Written]);
            await file.SyncAsync();
            device.SyncNames();
        }
        catch (Exception ex) when (ex is IOException or UnauthorizedAccessException)
        {
            Log.Unusable(logger, name, device.Location, ex.Message);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Warning, "Cannot read or write the evidence {File} in {Folder}: {Reason}")]
        public static partial void Unusable(ILogger logger, string file, string folder, string reason);
    }
}
