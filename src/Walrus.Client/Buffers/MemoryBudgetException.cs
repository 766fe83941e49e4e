namespace Walrus.Client.Buffers;

/// <summary>Thrown when an operation needs more memory than the budget allows, or times out while waiting for memory.</summary>
internal sealed class MemoryBudgetException : Exception
{
    /// <summary>Creates the exception. The sizes are in bytes.</summary>
    public MemoryBudgetException(long wanted, long limit, string message) : base(message)
    {
        Wanted = wanted;
        Limit = limit;
    }

    /// <summary>The number of bytes requested.</summary>
    public long Wanted { get; }

    /// <summary>The size of the whole budget, in bytes.</summary>
    public long Limit { get; }

    /// <summary>Whether waiting longer may help.</summary>
    public bool IsTransient => Wanted <= Limit;
}
