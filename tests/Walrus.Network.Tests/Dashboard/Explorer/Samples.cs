using System.Reflection;
using Walrus.Core.Signatures;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Dashboard.Explorer;

/// <summary>Creates one instance of every ledger record type, with placeholder constructor arguments.</summary>
internal static class Samples
{
    /// <summary>Returns a sample of each type that derives from <typeparamref name="T"/>.</summary>
    public static IEnumerable<T> Of<T>() => typeof(T).Assembly.GetTypes()
        .Where(static type => type.IsSubclassOf(typeof(T)) && !type.IsAbstract)
        .Select(static type => (T)Create(type));

    private static object Create(Type type)
    {
        ConstructorInfo constructor =
            type.GetConstructors(BindingFlags.Instance | BindingFlags.Public).MaxBy(static candidate => candidate.GetParameters().Length)!;
        return constructor.Invoke([.. constructor.GetParameters().Select(static parameter => Value(parameter.ParameterType))]);
    }

    private static object? Value(Type type)
    {
        if (type == typeof(string))
            return "text";
        // Byte arrays have the length of a signature.
        if (type == typeof(ReadOnlyMemory<byte>))
            return (ReadOnlyMemory<byte>)new byte[BlsSignature.Length];
        if (type == typeof(BlobAttributes))
            return BlobAttributes.Empty;
        if (type == typeof(BlsPublicKey))
            return Make.Key(1);
        if (type == typeof(GovernedChange))
            return new GovernedChange.Activate(Feature.DeniedBlobsEnd);
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(System.Collections.Immutable.ImmutableArray<>))
            return type.GetField("Empty")!.GetValue(null);
        return type.IsValueType ? Activator.CreateInstance(type) : Create(type);
    }
}
