using System.Numerics;

namespace Walrus.System.Tests.Cluster.Partitions;

/// <summary>A read or a write of one key, as its client saw it. A null value means that the key is absent.</summary>
/// <param name="IsWrite">True for a write or a delete, and false for a read.</param>
/// <param name="Value">The value that was written or read.</param>
/// <param name="Start">The time at which the request was sent.</param>
/// <param name="End">The time of the response, or null for a failed write, which may take effect at any later time or never.</param>
internal sealed record Operation(bool IsWrite, string? Value, TimeSpan Start, TimeSpan? End);

/// <summary>
/// Checks whether the operations on one key can be put in an order that respects real time and in which every read returns the latest
/// write. A depth-first search tries each operation that may come next, and never visits a state twice.
/// </summary>
internal static class Linearizability
{
    /// <summary>Returns null if a valid order exists. Otherwise, returns the first operation that fits in no valid order.</summary>
    public static Operation? FindViolation(IEnumerable<Operation> history)
    {
        Operation[] operations = [.. history.OrderBy(static operation => operation.Start)];
        HashSet<State> seen = [];
        Stack<State> open = new([new State(BigInteger.Zero, Value: null)]);
        Operation? furthest = null;
        while (open.TryPop(out State state))
        {
            int[] left = [.. Enumerable.Range(0, operations.Length).Where(index => !state.Has(index))];
            Operation? due = left.Select(index => operations[index]).MinBy(static operation => operation.End ?? TimeSpan.MaxValue);
            if (due?.End is null)
                return null;
            if (furthest is null || due.End > furthest.End)
                furthest = due;
            int[] candidates = [.. left.TakeWhile(index => operations[index].Start <= due.End)];
            foreach (State next in Successors(state, operations, candidates).Where(seen.Add))
                open.Push(next);
        }

        return furthest;
    }

    private static IEnumerable<State> Successors(State state, Operation[] operations, int[] candidates)
    {
        foreach (int index in candidates.Where(index => operations[index].End is not null))
        {
            Operation operation = operations[index];
            if (operation.IsWrite || operation.Value == state.Value)
            {
                yield return state.After(index, operation.Value);
                continue;
            }

            // A failed write matters only if it is read, so it is placed right before that read. Failed writes of the same value are
            // interchangeable.
            int failed = candidates.FirstOrDefault(other => operations[other] is { End: null } write && write.Value == operation.Value, -1);
            if (failed >= 0)
                yield return state.After(failed, operation.Value).After(index, operation.Value);
        }
    }

    private readonly record struct State(BigInteger Done, string? Value)
    {
        public bool Has(int index) => !(Done >> index).IsEven;

        public State After(int index, string? value) => new(Done | (BigInteger.One << index), value);
    }
}
