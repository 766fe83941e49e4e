using System.Runtime.CompilerServices;
using Walrus.OpenApi;
using Walrus.OpenApi.Pages;

[assembly: TypeForwardedTo(typeof(Answer))]
[assembly: TypeForwardedTo(typeof(AnswerHeader))]
[assembly: TypeForwardedTo(typeof(ApiDocument))]
[assembly: TypeForwardedTo(typeof(ApiPage))]
[assembly: TypeForwardedTo(typeof(ApiSection))]
[assembly: TypeForwardedTo(typeof(Content))]
[assembly: TypeForwardedTo(typeof(Operation))]
[assembly: TypeForwardedTo(typeof(Parameter))]
[assembly: TypeForwardedTo(typeof(Schema))]
