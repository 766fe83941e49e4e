using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Backups.Targets;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Backups.Restoring;

/// <summary>
/// Where a restore finds its blobs. The data folder remembers this until they are back, so that an ordinary start continues the restore.
/// It holds no secret: the key stays in its file, and a bucket's credentials in the environment.
/// </summary>
internal sealed record RefillSource(string Target, string KeyFile)
{
    /// <exception cref="OptionException">The file is damaged.</exception>
    public static RefillSource? Find(DataFolder data)
    {
        if (!File.Exists(data.RefillSource))
            return null;
        try
        {
            return JsonSerializer.Deserialize<RefillSource>(File.ReadAllText(data.RefillSource), JsonSerializerOptions.Web);
        }
        catch (JsonException)
        {
            throw new OptionException($"{data.RefillSource} is damaged. Run `walrus restore --from` again.");
        }
    }

    public async Task<BackupTarget> OpenAsync(BackupKey key, IConfiguration configuration, CancellationToken cancellationToken)
    {
        ITargetStore store = BackupTarget.Locate(Target, name => configuration[name], TimeProvider.System);
        try
        {
            return await BackupTarget.OpenAsync(store, key, cancellationToken);
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    public void Save(DataFolder data) => PrivateFile.Write(data.RefillSource, JsonSerializer.Serialize(this, JsonSerializerOptions.Web));
}
