using Walrus.Client.Json;
using Walrus.Grains.Health;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>
/// Stops files from being moved to new blobs if any process of the cluster may have been started with the wrong disks. A move would put the
/// only copy of an object on those disks, and the object would be lost when the operator brings back the original disks.
/// </summary>
internal sealed class MovePause(NetworkSurvey survey)
{
    /// <summary>A process reports this problem if it may have started with the wrong disks. S3 then stops moving files.</summary>
    public static readonly Problem DisksReplaced = new("disks_replaced");

    /// <summary>
    /// Returns the reason for the pause, or null if moves are allowed. This queries the other processes, so call it only when there are
    /// files to move.
    /// </summary>
    public async Task<string?> FindCauseAsync(CancellationToken cancellationToken)
    {
        ActiveProblemBody[] problems = await survey.ListProblemsAsync().WaitAsync(cancellationToken);
        return Array.Find(problems, static problem => problem.Name == DisksReplaced.Name)?.Reason;
    }
}
