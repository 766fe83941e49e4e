using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;
using Walrus.Core.Encoding;
using Walrus.Core.Parameters;
using Walrus.Core.Quilts;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Publishing;

/// <summary>
/// The multipart form that a quilt comes in: the name of a part is the file's identifier, and <c>_metadata</c> has the tags (HTTP API 5.2).
/// The files stay where the body was spooled.
/// </summary>
internal sealed class QuiltForm(RedStuffParameters parameters)
{
    private const string Metadata = "_metadata";
    private const string Usage = "the files of a quilt are sent as a form, as in: curl -X PUT -F name=@file";
    private const int MaxBoundaryLength = 200;

    // An identifier, with what clients may put in place of single characters.
    private const int MaxHeaderBytes = 1 << 18;

    /// <summary>What separates the parts.</summary>
    /// <exception cref="RefusalException">The body is no form.</exception>
    public static string BoundaryOf(HttpRequest request)
    {
        if (!MediaTypeHeaderValue.TryParse(request.ContentType, out MediaTypeHeaderValue? type) || !type.MediaType.Equals("multipart/form-data", StringComparison.OrdinalIgnoreCase))
            throw RefusalException.Malformed(Usage);
        string boundary = HeaderUtilities.RemoveQuotes(type.Boundary).ToString();
        return boundary.Length is > 0 and <= MaxBoundaryLength ? boundary : throw RefusalException.Malformed($"the Content-Type has no boundary; {Usage}");
    }

    /// <summary>The files, in the order of the form.</summary>
    /// <exception cref="RefusalException">The form is damaged, has no file, or more than a quilt can hold.</exception>
    /// <exception cref="QuiltRefusedException">Tags are too long, or name a key twice.</exception>
    public async Task<IReadOnlyList<QuiltInput>> ReadAsync(IBlobSource body, string boundary, CancellationToken cancellation)
    {
        List<(string Name, IBlobSource Contents)> files = [];
        QuiltFormTags tags = QuiltFormTags.None;
        await foreach ((string name, IBlobSource contents) in PartsAsync(body, boundary, cancellation))
        {
            if (name == Metadata)
                tags = QuiltFormTags.Read(contents);
            else if (files.Count == parameters.SecondarySymbols - 1)
                throw Refusals.Invalid($"a quilt of this network holds at most {files.Count} files");
            else
                files.Add((name, contents));
        }

        return files.Count == 0
            ? throw Refusals.Invalid($"the form has no file; {Usage}")
            : [.. files.Select(file => new QuiltInput(file.Name, file.Contents, tags.Of(file.Name)))];
    }

    private static async IAsyncEnumerable<(string Name, IBlobSource Contents)> PartsAsync(
        IBlobSource body, string boundary, [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellation)
    {
        await using SourceStream stream = new(body);
        MultipartReader reader = new(boundary, stream) { HeadersLengthLimit = MaxHeaderBytes };
        while (await NextAsync(reader, cancellation) is { } part)
        {
            string name = PartName.Read(part.ContentDisposition) ?? throw Refusals.Invalid("a part of the form has no name");
            long length = await LengthOfAsync(part, cancellation);
            yield return (name, new SourceSlice(body, part.BaseStreamOffset!.Value, length));
        }
    }

    private static async Task<MultipartSection?> NextAsync(MultipartReader reader, CancellationToken cancellation)
    {
        try
        {
            return await reader.ReadNextSectionAsync(cancellation);
        }
        catch (Exception damaged) when (damaged is IOException or InvalidDataException)
        {
            throw Refusals.Invalid($"the form is damaged: {damaged.Message}");
        }
    }

    private static async Task<long> LengthOfAsync(MultipartSection part, CancellationToken cancellation)
    {
        try
        {
            await part.Body.DrainAsync(cancellation);
            return part.Body.Position;
        }
        catch (Exception damaged) when (damaged is IOException or InvalidDataException)
        {
            throw Refusals.Invalid($"the form is damaged: {damaged.Message}");
        }
    }
}
