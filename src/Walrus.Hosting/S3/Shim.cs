global using Walrus.S3.Content;

namespace Walrus.S3.Extents;

/// <summary>Keeps the old namespace alive until WalrusServer has moved to the new one.</summary>
internal static class MovedTypes;
