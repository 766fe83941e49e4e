using System.Diagnostics.Metrics;
using System.Text.Json;
using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.LightClient;
using Walrus.Client.Quilts;
using Walrus.Client.Reading;
using Walrus.Client.Recovery;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Quilts;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Proofs;

namespace Walrus.Sdk;

/// <summary>
/// Accesses the network while trusting only the genesis. The gateway relays proofs and node addresses. Content comes from the nodes and is
/// verified against the blob id. A dishonest server can make a call fail, but cannot change its result.
/// </summary>
internal sealed class VerifiedNetwork : IStorageNodeConnector, IMeterFactory
{
    private const int MaxInfoBytes = 4 << 20;
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromMinutes(5);

    private readonly GatewayConnection _gateway;
    private readonly LedgerRelays _relays;
    private readonly LightClient _light;
    private readonly SocketNodeConnector _sockets = new();
    private readonly BoundedWork _work = new();
    private readonly Meter _meter = new("Walrus");
    private readonly BlobReader _reader;
    private readonly QuiltFiles _quilts;

    public VerifiedNetwork(GatewayConnection gateway, Genesis genesis)
    {
        (_gateway, _light, Id) = (gateway, LightClient.FromGenesis(genesis), NetworkId.Of(genesis));
        Limits = new NetworkLimits(
            new RedStuffParameters(genesis.Shards), TimeSpan.FromMilliseconds(genesis.EpochDurationMs), genesis.MaxEpochsAhead);
        _relays = new LedgerRelays(gateway, this, genesis);
        TimeProvider time = TimeProvider.System;
        StorageNodeClients nodes = new(this, Limits.Encoding, time);
        MemoryBudget memory = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2, time);
        _reader = new BlobReader(nodes, memory, _work, time);
        _quilts = new QuiltFiles(nodes, new SliverRecoverer(nodes, _work, time, new RecoveryTally(this)), memory, _work, time);
        Uploader = new BlobUploader(nodes, memory, _work, time);
    }

    public NetworkId Id { get; }

    public NetworkLimits Limits { get; }

    public BlobUploader Uploader { get; }

    public ulong Height => Math.Max(_light.Height, _gateway.Options.MinHeight);

    /// <summary>Fetches a proof of a blob's state, and checks that it is genuine, recent, and not older than any seen before.</summary>
    public Task<AvailabilityProof> ProveAsync(BlobId blob, CancellationToken cancellationToken) =>
        _relays.QueryAsync((relay, limit) => ProveAsync(relay, blob, limit), cancellationToken);

    private async Task<AvailabilityProof> ProveAsync(GatewayConnection relay, BlobId blob, CancellationToken cancellationToken)
    {
        (ulong height, Epoch epoch) = (Height, _light.Trusted.Epoch);
        AvailabilityProof proof = await relay.Ledger.GetProofAsync(blob, epoch, height, cancellationToken).ConfigureAwait(false);
        AvailabilityStatement claim = proof.Statement;
        if (claim.Height < height)
            throw new WalrusException(
                WalrusError.StaleState, $"The gateway shows the ledger at height {claim.Height}, but it has reached {height}.");
        try
        {
            _light.Verify(proof, blob);
        }
        catch (InvalidProofException) when (_light.Trusted.Epoch != epoch)
        {
            // A concurrent call has advanced the light client to a later committee.
            return await ProveAsync(relay, blob, cancellationToken).ConfigureAwait(false);
        }

        TimeSpan maxAge = _gateway.Options.MaxProofAge ?? Limits.EpochDuration + ClockTolerance;
        return _gateway.Options.Clock.GetUtcNow() - claim.Time <= maxAge
            ? proof
            : throw new WalrusException(
                WalrusError.StaleState, $"The gateway shows the ledger as of {claim.Time:u}, more than {maxAge} ago (MaxProofAge).");
    }

    /// <summary>Throws unless a ledger proof confirms the gateway's report about a blob.</summary>
    public async Task ConfirmAsync(BlobId blob, Func<AvailabilityProof, bool> holds, string report, CancellationToken cancellationToken)
    {
        try
        {
            if (!holds(await _gateway.RequestAsync(limit => ProveAsync(blob, limit), cancellationToken).ConfigureAwait(false)))
                throw new WalrusException(
                    WalrusError.VerificationFailed,
                    $"The gateway reports that blob {blob} was {report}, but the ledger's proof does not show it.");
        }
        catch (WalrusException exception)
        {
            exception.MayHavePaid = true;
            throw;
        }
    }

    /// <summary>
    /// Whether a proof includes this copy of a blob. A proof lists each deletable object, but only the latest end epoch of permanent
    /// objects.
    /// </summary>
    public static bool Shows(AvailabilityProof proof, WalrusBlob blob, bool permanent) => proof.Evidence.Value is { Invalid: false } value
        && (permanent
            ? value.PermanentEnd >= blob.EndEpoch
            : value.Deletable.Any(copy => copy.Object == blob.ObjectId && copy.End >= blob.EndEpoch));

    /// <summary>Gets the committee of the latest proof. Its keys and weights are proven; addresses and shard numbers are hints.</summary>
    public async Task<CommitteeSnapshot> GetCommitteeAsync(CancellationToken cancellationToken)
    {
        CommitteeSnapshot committee = await _relays.QueryAsync(GetCommitteeAsync, cancellationToken).ConfigureAwait(false);
        _relays.Learn(committee.Members.Select(static member => (member.Url, member.NetworkKey)));
        return committee;
    }

    private async Task<CommitteeSnapshot> GetCommitteeAsync(GatewayConnection relay, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, relay == _gateway ? "/v1/ledger/info" : "/v1/ledger/members");
        using HttpResponseMessage answer = await relay.SendAsync(request, cancellationToken).ConfigureAwait(false);
        await answer.Content.LoadIntoBufferAsync(MaxInfoBytes, cancellationToken).ConfigureAwait(false);
        using JsonDocument info = JsonDocument.Parse(await answer.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false));
        try
        {
            return ReadCommittee(info.RootElement, _light.Trusted);
        }
        catch (Exception ex) when (ex is ArgumentException or FormatException
            or InvalidOperationException or KeyNotFoundException or OverflowException)
        {
            throw new WalrusException(
                WalrusError.VerificationFailed, $"The gateway's list of storage nodes is invalid: {ex.Message}", ex);
        }
    }

    /// <summary>Proves that a blob is certified, and starts to read it, or one file of it, from the nodes.</summary>
    public async Task<Download> DownloadAsync(BlobId blob, QuiltColumns? file, long offset, long? end, CancellationToken cancellationToken)
    {
        AvailabilityStatement state = (await ProveAsync(blob, cancellationToken).ConfigureAwait(false)).Statement;
        if (state.Availability != BlobAvailability.Certified)
            throw new WalrusException(WalrusError.NotFound, $"The ledger proves that blob {blob} is not available in epoch {state.Epoch}.");
        CommitteeSnapshot committee = await GetCommitteeAsync(cancellationToken).ConfigureAwait(false);
        VerifiedBlobMetadata metadata = await _reader.ReadMetadataAsync(blob, committee, cancellationToken).ConfigureAwait(false);
        if (file is { } columns)
            return Download.Produce(
                await _quilts.OpenPartAsync(metadata, committee, columns, cancellationToken).ConfigureAwait(false), offset);
        if (end > metadata.UnencodedLength)
            throw new WalrusException(WalrusError.VerificationFailed, $"Blob {blob} is shorter than its collection says.");
        ByteRange? rest = offset == 0 && end is null ? null : new ByteRange(offset, (end ?? metadata.UnencodedLength) - offset);
        return Download.Produce(
            await _reader.OpenAsync(metadata, committee, rest, ConsistencyCheck.Default, cancellationToken).ConfigureAwait(false));
    }

    public void Dispose()
    {
        _sockets.Dispose();
        _work.Dispose();
        _meter.Dispose();
    }

    HttpMessageHandler IStorageNodeConnector.HandlerFor(Uri nodeUrl) => _gateway.Options.NodeHandler ?? _sockets.HandlerFor(nodeUrl);

    HttpMessageHandler IStorageNodeConnector.HandlerFor(Uri nodeUrl, ReadOnlyMemory<byte> networkKey) =>
        _gateway.Options.NodeHandler ?? _sockets.HandlerFor(nodeUrl, networkKey);

    Meter IMeterFactory.Create(MeterOptions options) => _meter;

    private CommitteeSnapshot ReadCommittee(JsonElement info, CommitteeRoster proven)
    {
        if (info.GetProperty("epoch").GetUInt32() != proven.Epoch.Value)
            throw new WalrusException(
                WalrusError.StaleState, $"The gateway lists the storage nodes of an epoch other than the proven epoch {proven.Epoch}.");
        CommitteeMember[] members = ReadMembers(info.GetProperty("committee"));
        CommitteeRoster claimed = new(
            proven.Epoch,
            [.. members.Select(static member =>
                new RosterMember(member.NodeId, Core.Signatures.BlsPublicKey.Parse(member.PublicKey.Span), (ushort)member.Weight))]);
        if (claimed.Hash != proven.Hash)
            throw new FormatException($"it is not the committee that the ledger proves for epoch {proven.Epoch}.");
        // Shards may still be moving from the previous committee. That committee needs no proof, because its slivers are verified.
        CommitteeMember[] previous = info.TryGetProperty("previousCommittee", out JsonElement json)
            && json.ValueKind == JsonValueKind.Object
            ? ReadMembers(json)
            : [];
        return new CommitteeSnapshot(proven.Epoch, Limits.Encoding, members)
        {
            Previous = previous.Length == 0 ? null : new CommitteeSnapshot(new Epoch(proven.Epoch.Value - 1), Limits.Encoding, previous),
        };
    }

    private static CommitteeMember[] ReadMembers(JsonElement committee) =>
    [
        .. committee.GetProperty("members").EnumerateArray().Select(static member => new CommitteeMember(
            ObjectId.Parse(member.GetProperty("nodeId").GetString()!),
            member.GetProperty("name").GetString()!,
            new Uri(member.GetProperty("url").GetString()!),
            member.GetProperty("blsKey").GetBytesFromBase64(),
            member.GetProperty("shards").EnumerateArray().Select(static shard => new ShardIndex(shard.GetUInt16())))
        {
            NetworkKey = member.TryGetProperty("networkKey", out JsonElement key) ? key.GetBytesFromBase64() : null,
        }),
    ];
}

/// <summary>The genesis parameters that limit an upload.</summary>
internal sealed record NetworkLimits(RedStuffParameters Encoding, TimeSpan EpochDuration, uint MaxEpochs);
