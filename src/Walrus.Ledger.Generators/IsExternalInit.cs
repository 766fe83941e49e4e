namespace System.Runtime.CompilerServices;

/// <summary>The compiler requires this type for records, and the target framework does not define it.</summary>
internal static class IsExternalInit;
