using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Content.Room;

/// <summary>
/// The room of one request for delete markers. Dispose this after the commit.
/// </summary>
/// <remarks>
/// Any number of markers that hide no object could be added, so they must leave the reserve. Without room they are left out, and the
/// deletion still succeeds, because the key is absent either way. Hiding an object with a long row takes the room that uploads have left.
/// </remarks>
internal sealed class MarkerRoom : IDisposable
{
    private readonly StoreBudget _budget;
    private readonly bool _isRoot;
    private long _unused;

    /// <summary>Claims room for all these keys before the transaction, which must not wait for the disks to be measured.</summary>
    public MarkerRoom(StoreBudget budget, Bucket bucket, IEnumerable<string> keys, bool isRoot)
    {
        long bytes = bucket.Settings.Versioning == Versioning.Off ? 0 : keys.Sum(RowSize.OfMarker);
        (_budget, _isRoot) = (budget, isRoot);
        _unused = bytes > 0 && budget.TryAdmitRows(bytes) ? bytes : 0;
    }

    /// <summary>Returns whether the key may be deleted, and takes the room that its marker needs.</summary>
    /// <exception cref="S3Exception">There is no room to hide an object with a long row.</exception>
    public async ValueTask<bool> TryTakeAsync(SqlSession db, KeyState state)
    {
        if (state.Bucket.Settings.Versioning == Versioning.Off)
            return true;
        if (state.Current is not null)
        {
            TakeRoomToHide(state);
            return true;
        }

        long bytes = RowSize.OfMarker(state.Key);
        if (bytes <= _unused)
        {
            _unused -= bytes;
            return true;
        }

        // While versioning is suspended, the marker takes the place of the version "null".
        return state.Bucket.Settings.Versioning == Versioning.Suspended
            && await db.FindVersionAsync(state.Bucket, state.Key, ObjectTable.NullVersion) is not null;
    }

    public void Dispose()
    {
        _budget.ReturnRows(_unused);
        _unused = 0;
    }

    private void TakeRoomToHide(KeyState state)
    {
        long bytes = LongRows.SizeOfHiding(state.Current);
        bool freesVersion = state.Bucket.Settings.Versioning == Versioning.Suspended && state.Current is { Summary.Version: null };
        if (!freesVersion)
            _budget.AdmitLongRow(bytes, _isRoot);
        _budget.SetAsideForHiding(-bytes);
    }
}
