using Walrus.S3.Content;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Admission;

/// <summary>Checks the room for a new bucket or a larger setting. The root key is exempt, so it can administer a full server.</summary>
internal static class SettingRoom
{
    public static Task AdmitSettingAsync(this ContentStore store, S3Request request, long growth) =>
        request.Caller.Key is { IsRoot: true } ? Task.CompletedTask : store.AdmitRowsAsync(growth, request.Aborted);
}
