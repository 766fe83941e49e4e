using CsCheck;

namespace Walrus.Client.Tests.Network;

/// <summary>Generates random node faults.</summary>
internal static class FaultGenerator
{
    /// <summary>Generates the faults of ten nodes, of which up to <paramref name="most"/> are faulty.</summary>
    public static Gen<NodeFault[]> OfTenNodes(int most, params NodeFault[] kinds)
    {
        int[] nodes = [.. Enumerable.Range(0, 10)];
        Gen<NodeFault> kind = Gen.Int[0, kinds.Length - 1].Select(i => kinds[i]);
        return Gen.Select(
            Gen.Int[0, most], kind.Array[10], Gen.Shuffle(nodes),
            (count, chosen, order) => nodes.Select(i => order[i] < count ? chosen[i] : NodeFault.None).ToArray());
    }
}
