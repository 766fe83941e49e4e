using Walrus.Client.Health;
using Walrus.Runtime.Operations.Health;
using Walrus.S3.Access;
using Walrus.S3.Catalog;

namespace Walrus.S3.Maintenance;

/// <summary>
/// Keeps the root key that derives from <c>buckets.key</c> dead, once any process has run with the operator's own. It may have leaked, and
/// a start without the operator's variables would otherwise bring it back.
/// </summary>
internal sealed class DerivedRootKey(S3Setup setup, AccessKeys keys, CatalogDatabase catalog, HealthRegistry health)
{
    private const string Refusal = "The root key was replaced with Walrus__S3AccessKey and Walrus__S3SecretKey, which this process lacks. "
        + "Set them, and restart it.";

    /// <summary>Whether this process has changed the rows that snapshots save.</summary>
    public bool HasChangedCatalog { get; private set; }

    /// <summary>Records this process's own root key, or learns of that of another. The database must be the current one.</summary>
    public async Task RefreshAsync()
    {
        bool isLocal = await catalog.QueryAsync(RevokedKeys.HasLocalRootNoteAsync);
        bool isSaved = await catalog.QueryAsync(RevokedKeys.HasSavedRootNoteAsync);
        if (!isLocal && !isSaved && setup.RootKey == setup.Key.DeriveRootKey())
            return;

        if (setup.Settings.RootKey is null)
            Refuse();
        if (!isLocal)
            await catalog.WriteAsync(RevokedKeys.SaveLocalRootNote, CancellationToken.None);

        // An unused catalog needs no snapshot yet. This method runs again before the first one.
        if (!isSaved && (await catalog.QueryAsync(SnapshotState.ReadAsync)).LastId > 0)
        {
            await catalog.WriteAsync(static db => db.AddRevokedKeysAsync(RevokedKeys.DerivedRoot), CancellationToken.None);
            HasChangedCatalog = true;
        }
    }

    /// <summary>Learns of a replacement from a database that may be outdated. The requests that restore it need the root key.</summary>
    public async Task ConsultAnyDatabaseAsync()
    {
        if (setup.Settings.RootKey is not null || await catalog.HasLostTablesAsync())
            return;
        if (await catalog.QueryUnguardedAsync(RevokedKeys.HasLocalRootNoteAsync))
            Refuse();
    }

    private void Refuse()
    {
        keys.RefuseRoot(Refusal);
        health.Report(Problems.S3RootKeyMissing, Refusal);
    }
}
