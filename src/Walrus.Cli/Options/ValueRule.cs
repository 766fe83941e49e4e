using System.CommandLine;
using System.CommandLine.Parsing;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Options;

/// <summary>Validates values while the command line is parsed, with consistent error messages.</summary>
internal static class ValueRule
{
    private const int BlobIdLength = 43;
    private const string BlobIdForm = "a blob id, 43 characters of URL-safe base64";
    private const string ObjectIdForm = "an object id, 0x and up to 64 hexadecimal digits";

    /// <summary>Rejects invalid values with a message that describes the expected format.</summary>
    public static Option<string> Accept(this Option<string> option, Func<string, bool> isGood, string expected)
    {
        option.Validators.Add(result => Check(result, option.Name, isGood, expected));
        return option;
    }

    /// <inheritdoc cref="Accept(Option{string}, Func{string, bool}, string)"/>
    public static Argument<string> Accept(this Argument<string> argument, Func<string, bool> isGood, string expected)
    {
        argument.Validators.Add(result => Check(result, argument.Name, isGood, expected));
        return argument;
    }

    /// <inheritdoc cref="Accept(Option{string}, Func{string, bool}, string)"/>
    public static Option<string[]> Accept(this Option<string[]> option, Func<string, bool> isGood, string expected)
    {
        option.Validators.Add(result => CheckAll(result, option.Name, isGood, expected));
        return option;
    }

    /// <summary>Accepts only object ids.</summary>
    public static Option<string> AcceptObjectId(this Option<string> option) => option.Accept(IsObjectId, ObjectIdForm);

    /// <inheritdoc cref="AcceptObjectId(Option{string})"/>
    public static Option<string[]> AcceptObjectIds(this Option<string[]> option) => option.Accept(IsObjectId, ObjectIdForm);

    /// <inheritdoc cref="AcceptObjectId(Option{string})"/>
    public static Argument<string> AcceptObjectId(this Argument<string> argument) => argument.Accept(IsObjectId, ObjectIdForm);

    /// <inheritdoc cref="AcceptObjectId(Option{string})"/>
    public static Argument<string[]> AcceptObjectIds(this Argument<string[]> argument)
    {
        argument.Validators.Add(result => CheckAll(result, argument.Name, IsObjectId, ObjectIdForm));
        return argument;
    }

    /// <summary>Accepts only full-length addresses.</summary>
    public static Option<string> AcceptAddress(this Option<string> option) =>
        option.Accept(static text => Address.TryParseRecipient(text, out _), "an address, 0x and 64 hexadecimal digits");

    /// <summary>Accepts only blob ids.</summary>
    public static Option<string> AcceptBlobId(this Option<string> option) => option.Accept(IsBlobId, BlobIdForm);

    /// <inheritdoc cref="AcceptBlobId(Option{string})"/>
    public static Argument<string> AcceptBlobId(this Argument<string> argument) => argument.Accept(IsBlobId, BlobIdForm);

    /// <inheritdoc cref="AcceptBlobId(Option{string})"/>
    public static Option<string[]> AcceptBlobIds(this Option<string[]> option) => option.Accept(IsBlobId, BlobIdForm);

    /// <summary>
    /// Rejects a value that looks like an option and is not an existing file. Other missing files are detected when they are opened.
    /// </summary>
    public static Argument<T> AcceptFile<T>(this Argument<T> argument)
    {
        argument.Validators.Add(static result =>
        {
            foreach (Token token in result.Tokens.Where(static token => token.Value is ['-', _, ..] && !Path.Exists(token.Value)))
                result.AddError($"There is no file '{token.Value}'.");
        });
        return argument;
    }

    /// <summary>Rejects <c>-</c> for a command that writes a file or a folder and cannot write to standard output instead.</summary>
    public static Option<string> AcceptOutputPath(this Option<string> option) =>
        option.Accept(static text => text != "-", "a path, not standard output");

    /// <summary>Accepts only blob ids and object ids.</summary>
    public static Argument<T> AcceptBlobOrObjectId<T>(this Argument<T> argument)
    {
        const string Either = $"{BlobIdForm}, or {ObjectIdForm}";
        argument.Validators.Add(result => CheckAll(result, argument.Name, static text => IsBlobId(text) || IsObjectId(text), Either));
        return argument;
    }

    private static bool IsObjectId(string text) => ObjectId.TryParse(text, out _);

    private static bool IsBlobId(string text) => BlobId.TryParse(text, out _);

    private static void Check(SymbolResult result, string name, Func<string, bool> isGood, string expected)
    {
        if (result.Tokens.Count == 1)
            CheckAll(result, name, isGood, expected);
    }

    private static void CheckAll(SymbolResult result, string name, Func<string, bool> isGood, string expected)
    {
        foreach (Token token in result.Tokens.Where(token => !isGood(token.Value)))
            result.AddError($"Invalid value '{token.Value}' for {name}: expected {expected}.{FindHint(token.Value, expected)}");
    }

    /// <summary>Explorers of the ledger show a blob id as a long decimal number.</summary>
    private static string? FindHint(string text, string expected)
    {
        bool isNumber = text.Length > BlobIdLength && expected.StartsWith(BlobIdForm, StringComparison.Ordinal);
        return isNumber && BlobId.TryParseLedgerNumber(text, out BlobId id) ? $" This number is the blob id {id}." : null;
    }
}
