using System.Text.Json;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.S3.Catalog;

/// <summary>What a cluster's last recovery has done to the names. It is saved in the same transaction, so no crash can lose it.</summary>
internal static class RecoveryNote
{
    public static void Save(SqlSession db, DateTimeOffset recovery, RecoveredCatalog names) => db.Execute(
        "INSERT INTO progress VALUES ($1, $2, $3) ON CONFLICT (bucket) DO UPDATE SET stamp = $2, document = $3",
        ProgressTable.Recovery, recovery, JsonSerializer.Serialize(names));

    public static Task<RecoveredCatalog?> FindAsync(SqlSession db, DateTimeOffset recovery) => db.FindAsync(
        "SELECT document FROM progress WHERE bucket = $1 AND stamp = $2",
        static row => JsonSerializer.Deserialize<RecoveredCatalog>(row.GetString(0))!, ProgressTable.Recovery, recovery);
}
