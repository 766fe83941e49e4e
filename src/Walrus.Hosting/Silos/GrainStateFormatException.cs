namespace Walrus.Hosting.Silos;

/// <summary>Thrown when a grain state file has an unsupported version or format.</summary>
/// <param name="message">One line that names the file and says what is wrong with it.</param>
internal sealed class GrainStateFormatException(string message) : Exception(message);
