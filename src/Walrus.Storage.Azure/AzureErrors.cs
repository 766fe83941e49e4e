using System.Net.Sockets;
using Azure;
using Azure.Identity;

namespace Walrus.Storage.Azure;

/// <summary>Translates Azure Storage errors into this project's exceptions.</summary>
internal static class AzureErrors
{
    /// <summary>
    /// Returns whether the service, the network or the token provider failed. A client timeout appears as a cancellation with an inner
    /// exception, whereas a cancellation by the caller has none. After several retries, the client aggregates the errors of all attempts.
    /// </summary>
    public static bool IsFailure(Exception error) => error switch
    {
        RequestFailedException or IOException or TimeoutException or AuthenticationFailedException => true,
        // The client does not wrap the error if a connection is reset while it is being established.
        HttpRequestException or SocketException => true,
        AggregateException many => many.InnerExceptions.All(IsFailure),
        OperationCanceledException { InnerException: OperationCanceledException or TimeoutException } => true,
        _ => false,
    };

    /// <summary>Sends a request to the service and translates its errors.</summary>
    /// <exception cref="IOException">The request failed.</exception>
    public static async Task<T> QueryAsync<T>(Uri where, Func<Task<T>> ask, CancellationToken cancellationToken)
    {
        try
        {
            return await ask();
        }
        catch (AggregateException) when (cancellationToken.IsCancellationRequested)
        {
            // The caller cancelled between two attempts.
            throw new OperationCanceledException(cancellationToken);
        }
        catch (Exception ex) when (ex is not IOException && IsFailure(ex))
        {
            throw Unreachable(where, ex);
        }
    }

    /// <summary>Creates the exception for a failed request. It omits the URL's query string, which may contain a signature.</summary>
    public static IOException Unreachable(Uri where, Exception error) => new(Describe(where, error), error);

    /// <summary>Formats the error and its URL as one line.</summary>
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

    /// <summary>Returns whether a request failed because of a conflict or an unmet precondition.</summary>
    public static bool IsConditionNotMet(RequestFailedException error) => error.Status is 409 or 412;
}
