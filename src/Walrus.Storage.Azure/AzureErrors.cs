using System.Net.Sockets;
using Azure;
using Azure.Identity;

namespace Walrus.Storage;

/// <summary>Errors of Azure storage in the terms of this project.</summary>
internal static class AzureErrors
{
    /// <summary>
    /// Whether the service, the way to it, or its token provider failed. A time limit of the client's own shows as a cancellation
    /// around another; one that the caller asked for has none inside. After several tries the client gathers what each of them met.
    /// </summary>
    public static bool IsFailure(Exception error) => error switch
    {
        RequestFailedException or IOException or TimeoutException or AuthenticationFailedException => true,
        // A connection that is reset while it is being made comes through as it is.
        HttpRequestException or SocketException => true,
        AggregateException many => many.InnerExceptions.All(IsFailure),
        OperationCanceledException { InnerException: OperationCanceledException or TimeoutException } => true,
        _ => false,
    };

    /// <summary>Asks the service something.</summary>
    /// <exception cref="IOException">It did not answer as it should.</exception>
    public static async Task<T> AskAsync<T>(Uri where, Func<Task<T>> ask, CancellationToken cancellationToken)
    {
        try
        {
            return await ask();
        }
        catch (AggregateException) when (cancellationToken.IsCancellationRequested)
        {
            // The caller gave up between two tries.
            throw new OperationCanceledException(cancellationToken);
        }
        catch (Exception error) when (error is not IOException && IsFailure(error))
        {
            throw Unreachable(where, error);
        }
    }

    /// <summary>The service did not answer as it should; without the query of the address, which may hold a signature.</summary>
    public static IOException Unreachable(Uri where, Exception error) => new(Describe(where, error), error);

    /// <summary>The error and its address, in one line.</summary>
    public static string Describe(Uri where, Exception error)
    {
        string what = (error is AggregateException { InnerExceptions: [.., Exception last] } ? last : error) switch
        {
            RequestFailedException { Status: > 0 } refused => $"the service returned {refused.Status} {refused.ErrorCode}",
            AuthenticationFailedException => "this process has no token for the service",
            OperationCanceledException => "the service is not responding",
            _ => "the service cannot be reached",
        };
        return $"{where.GetLeftPart(UriPartial.Path)}: {what}.";
    }

    /// <summary>Whether a condition on what must be there, or must not, did not hold.</summary>
    public static bool IsConditionNotMet(RequestFailedException error) => error.Status is 409 or 412;
}
