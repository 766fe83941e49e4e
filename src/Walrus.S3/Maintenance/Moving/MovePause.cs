using Walrus.Client.Json;
using Walrus.Grains.Health;

namespace Walrus.S3.Maintenance.Moving;

/// <summary>
/// Tells maintenance to leave objects where they are while any process of the cluster runs on disks that may be a mistake. A move would
/// put the only copy on those disks, and the object would be lost when the operator brings back the original ones.
/// </summary>
internal sealed class MovePause(NetworkSurvey survey)
{
    /// <summary>The problem with which a process asks for the pause.</summary>
    public static readonly Problem DisksReplaced = new("disks_replaced");

    /// <summary>Returns the reason for the pause, or null. It queries the other processes, so call it only when there is work.</summary>
    public async Task<string?> FindCauseAsync(CancellationToken cancellationToken)
    {
        ActiveProblemBody[] problems = await survey.ListProblemsAsync().WaitAsync(cancellationToken);
        return Array.Find(problems, static problem => problem.Name == DisksReplaced.Name)?.Reason;
    }
}
