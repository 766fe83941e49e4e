using System.Text.Json;
using Walrus.Runtime.Operations.Time;

namespace Walrus.S3.Catalog;

/// <summary>
/// Stores the <see cref="CalendarState"/> in two rows, which earlier releases ignore. The one in <c>bucket_setting</c> reaches snapshots,
/// backups and recovery copies, and is written only together with objects. The one in <c>progress</c> is written as time passes, without
/// causing a snapshot or waking a disk.
/// </summary>
internal static class CalendarTable
{
    // The id and the bucket of the row in bucket_setting. Those of real buckets are positive.
    private const long SettingRow = -1;

    /// <summary>Returns the later of the two states, or null if none has been saved.</summary>
    public static async Task<CalendarState?> ReadCalendarAsync(this SqlSession db)
    {
        List<CalendarState> states = await db.QueryAsync(
            "SELECT document FROM bucket_setting WHERE id = $1 UNION ALL SELECT document FROM progress WHERE bucket = $2",
            static row => JsonSerializer.Deserialize<CalendarState>(row.GetString(0))!, SettingRow, ProgressTable.Calendar);
        return states.MaxBy(static state => (state.Resets, state.Trusted));
    }

    public static void SaveCalendar(this SqlSession db, CalendarState state) => db.Execute(
        "INSERT INTO progress VALUES ($1, 0, $2) ON CONFLICT (bucket) DO UPDATE SET document = $2",
        ProgressTable.Calendar, JsonSerializer.Serialize(state));

    public static void SaveCalendarWithNames(this SqlSession db, CalendarState state) => db.Execute(
        "INSERT INTO bucket_setting (id, bucket, document, is_walked) VALUES ($1, $1, $2, 0) ON CONFLICT (id) DO UPDATE SET document = $2",
        SettingRow, JsonSerializer.Serialize(state));
}
