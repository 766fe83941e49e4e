using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Checkpoints;
using Walrus.Runtime.Contracts;

namespace Walrus.Runtime.Checkpoints.Sources;

/// <summary>
/// Provides the committee's signatures to a process. The results are unverified; <see cref="CheckpointKeeper"/> verifies them.
/// </summary>
internal interface ICheckpointSource
{
    /// <summary>Returns the checkpoint of the block at a height, or null if none is currently available.</summary>
    Task<Checkpoint?> CertifyAsync(ulong height);

    /// <summary>Returns a recent checkpoint, or null if none is currently available.</summary>
    Task<Checkpoint?> LatestAsync();

    /// <summary>Returns the hand-over of an epoch's committee, or null if the source does not have it.</summary>
    Task<CommitteeHandover?> FindHandoverAsync(Epoch epoch);
}

/// <summary>A source for the signatures that this cluster collects itself.</summary>
internal sealed class ClusterCheckpoints(IGrainFactory grains) : ICheckpointSource
{
    private readonly ICheckpointGrain _grain = grains.GetGrain<ICheckpointGrain>(0);

    public async Task<Checkpoint?> CertifyAsync(ulong height) => Parse<Checkpoint>(await _grain.CertifyAsync(height));

    public async Task<Checkpoint?> LatestAsync() => Parse<Checkpoint>(await _grain.LatestAsync());

    public async Task<CommitteeHandover?> FindHandoverAsync(Epoch epoch) => Parse<CommitteeHandover>(await _grain.FindHandoverAsync(epoch));

    private static T? Parse<T>(byte[]? bytes) where T : class, IBcs<T> => bytes is null ? null : BcsFormat.FromBytes<T>(bytes);
}
