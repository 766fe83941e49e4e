using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Gateway.Aggregating;
using Walrus.Gateway.Publishing;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Relaying;

/// <summary>
/// Encodes blobs that clients have registered, uploads them to the nodes and returns the certificate. The client then certifies the blob
/// (HTTP API 8).
/// </summary>
internal sealed partial class UploadRelay(
    LedgerReplica replica, CommitteeDirectory committees, BlobUploader uploader, ConcurrencyLimiter limiter, ILogger<UploadRelay> logger,
    Blocklist? blocked)
{
    private readonly CommitteeWork _committeeWork = new(replica, committees);

    /// <summary>Rejects a blob that no node would confirm. This runs before the body is received, to avoid a wasted upload.</summary>
    /// <exception cref="RefusalException">The blob is not registered as requested, is not full, or is blocked.</exception>
    /// <exception cref="LedgerBehindException">The replica is too far behind to determine whether the blob is registered.</exception>
    public async ValueTask RequireRegisteredAsync(RelayRequest request, CancellationToken cancellationToken)
    {
        if (blocked?.Contains(request.Blob) == true)
            throw new RefusalException(StatusCodes.Status451UnavailableForLegalReasons, $"the blob {request.Blob} is blocked");
        if (!IsRegistered(request))
            await replica.RequireCaughtUpAsync(cancellationToken);
        if (!IsRegistered(request))
            throw request.NotRegistered();
        if (replica.Read(machine => machine.EncodingOf(request.Blob)) is not EncodingType.RS2 and var type)
            throw RefusalException.Malformed($"blob {request.Blob} is registered as {type.ToName()}, but the relay supports only RS2");
    }

    /// <summary>Uploads the blob and returns the confirmations of a quorum.</summary>
    /// <exception cref="RefusalException">The body does not match the blob id.</exception>
    /// <exception cref="InsufficientConfirmationsException">Too few nodes confirmed.</exception>
    public async Task<ConfirmationCertificate> StoreAsync(IBlobSource source, RelayRequest request, CancellationToken cancellationToken)
    {
        using IDisposable lease = await limiter.AcquireAsync(1, cancellationToken);
        using IDisposable admission = await uploader.AdmitAsync(source, cancellationToken);
        using PreparedBlob prepared = await uploader.PrepareAsync(committees.Current.Parameters, source, cancellationToken);
        if (prepared.Metadata.BlobId != request.Blob)
            throw RefusalException.Malformed($"the body is blob {prepared.Metadata.BlobId}, not {request.Blob}");
        return await _committeeWork.RunAsync(
            async (committee, stop) =>
                (await uploader.UploadAsync(prepared, committee, request.Persistence, uploader.Deadline, stop)).Certificate,
            ended => Log.EpochChanged(logger, request.Blob, ended),
            cancellationToken);
    }

    private bool IsRegistered(RelayRequest request) => replica.Read(
        machine => machine.FindBlob(request.Blob)?.IsConfirmable(request.Persistence.DeletableObject, machine.Epoch) ?? false);

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Information, "Epoch {Epoch} ended before blob {Blob} was confirmed: asking the next committee.")]
        public static partial void EpochChanged(ILogger logger, BlobId blob, Epoch epoch);
    }
}
