using Walrus.Core.ErasureCoding;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Encoding;

/// <summary>
/// The second pass over a slab. It reads the source symbols of every column, extends them to all rows (data plane 3.2, step 2), writes the
/// non-systematic primary slivers, and optionally hashes all symbols.
/// </summary>
internal sealed class ColumnPass
{
    // These constants limit the number of columns per encoder run, which could otherwise be hundreds for short symbols. Smaller runs keep
    // the digests in the CPU cache and leave enough work units for every thread.
    private const int MinUnits = 15;
    private const int MinRunColumns = 32;

    private readonly BlobMatrix _matrix;
    private readonly ParityColumns? _parity;
    private readonly ColumnHashes? _hashes;
    private readonly SliverOutput _output;
    private readonly LinePacking _packing;
    private readonly int _columns;

    /// <summary>
    /// Creates a pass over all columns if <paramref name="hashes"/> is given, and otherwise over only the source columns.
    /// </summary>
    /// <param name="parity">
    /// The parity columns from the first pass. Required for hashing, unless <see cref="CanReadSlivers"/> is true.
    /// </param>
    /// <param name="hashes">Receives the hashes of all symbols.</param>
    /// <param name="output">Receives the non-systematic primary slivers.</param>
    public ColumnPass(BlobMatrix matrix, ParityColumns? parity, ColumnHashes? hashes, SliverOutput output)
    {
        _matrix = matrix;
        _parity = parity;
        _hashes = hashes;
        _output = output;
        _columns = hashes is not null ? matrix.Parameters.Shards : matrix.Columns;
        _packing = PackingOf(matrix, _columns);
    }

    /// <summary>The number of work units that can run in parallel, or 0 if this pass is not needed.</summary>
    public int Units => IsNeeded ? (_columns + ColumnWorker.UnitColumns(_packing) - 1) / ColumnWorker.UnitColumns(_packing) : 0;

    private bool IsNeeded => _hashes is not null || _output.EndOfWanted(Axis.Primary, _matrix.Rows) > _matrix.Rows;

    /// <summary>
    /// Returns whether a pass over all columns can read them from the secondary slivers that the first pass wrote. This requires that the
    /// slivers are in memory, and that the symbols are long enough for each column to be encoded in a separate run.
    /// </summary>
    public static bool CanReadSlivers(BlobMatrix matrix, SliverOutput output) =>
        output.IsMemory && PackingOf(matrix, matrix.Parameters.Shards).Lines == 1;

    public void Run(Slab slab, EncodingOptions options, ProgressMeter? progress) =>
        ParallelWork.Run(
            Units, options,
            () => new ColumnWorker(new ExpandedRows(_matrix, _parity, slab), _hashes, _output, _packing, slab, _columns), progress);

    private static LinePacking PackingOf(BlobMatrix matrix, int columns) =>
        WithWholeBlocks(new LinePacking(
            matrix.SymbolSize, Math.Max(Math.Min(columns, Math.Max(MinRunColumns, columns / MinUnits)), RowForest.BlockColumns)));

    // Adjusts the number of columns per run to fit the column blocks of RowForest. Either a run covers a whole number of blocks, or each
    // block is split into runs of about equal size.
    private static LinePacking WithWholeBlocks(LinePacking packing)
    {
        const int Block = RowForest.BlockColumns;
        int lines = packing.Lines;
        if (lines >= Block)
            return packing with { Lines = lines / Block * Block };
        int runs = (Block + lines - 1) / lines;
        return packing with { Lines = (Block + runs - 1) / runs };
    }
}
