using Orleans.Concurrency;
using Walrus.Core.Identifiers;

namespace Walrus.Runtime.Contracts;

/// <summary>
/// Collects the committee's signatures for blocks once, on behalf of all processes. The grain key is 0. The grain has no authority: the
/// caller verifies the result, and a duplicate activation would produce an equally valid certificate.
/// </summary>
[Alias("walrus.checkpoints"), GrainInterfaceType("walrus.checkpoints")]
internal interface ICheckpointGrain : IGrainWithIntegerKey
{
    /// <summary>
    /// The response timeout (h:m:s), which is a little longer than collecting the signatures takes. A call can be lost when its target
    /// process dies, so the call is retried after this time.
    /// </summary>
    const string LostAfter = "00:00:10";

    /// <summary>
    /// Returns the BCS-encoded checkpoint of the block at this height. Returns null if too few members signed in time, or if the block is
    /// not recent and does not change the epoch.
    /// </summary>
    [Alias("certify"), AlwaysInterleave, ResponseTimeout(LostAfter)]
    Task<byte[]?> CertifyAsync(ulong height);

    /// <summary>
    /// Returns the newest BCS-encoded checkpoint, or null if there is none. A new checkpoint is collected if the last one is at least 600
    /// ms old and there are newer blocks.
    /// </summary>
    [Alias("latest"), AlwaysInterleave, ResponseTimeout(LostAfter)]
    Task<byte[]?> LatestAsync();

    /// <summary>Returns the BCS-encoded hand-over of an epoch's committee, if the process that hosts this grain has it.</summary>
    [Alias("handover"), AlwaysInterleave, ResponseTimeout(LostAfter)]
    Task<byte[]?> FindHandoverAsync(Epoch epoch);
}
