using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Runtime.Operations.Health;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>
/// Stops S3 from moving files to new blobs while any process of the cluster is suspected of using the wrong disks. A move would put a
/// file's only copy on the wrong disks. The file would then be lost when the operator mounts the correct disks again.
/// </summary>
internal sealed class MovePause(NetworkSurvey survey)
{
    /// <summary>
    /// Returns the reason for the pause, or null if moves are allowed. This queries the other processes, so call it only when there are
    /// files to move.
    /// </summary>
    public async Task<string?> FindCauseAsync(CancellationToken cancellationToken)
    {
        ActiveProblemBody[] problems = await survey.ListProblemsAsync().WaitAsync(cancellationToken);
        return Array.Find(problems, static problem => problem.Name == Problems.DisksReplaced.Name)?.Reason;
    }
}
