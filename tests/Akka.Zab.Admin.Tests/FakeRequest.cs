using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Akka.Zab.Admin.Tests;

/// <summary>A request without a connection, which records an abort and is ended by its test.</summary>
internal sealed class FakeRequest : HttpResponseFeature, IHttpRequestLifetimeFeature, IHttpMaxRequestBodySizeFeature
{
    private Func<Task>? _onCompleted;

    public FakeRequest()
    {
        Http.Features.Set<IHttpResponseFeature>(this);
        Http.Features.Set<IHttpRequestLifetimeFeature>(this);
        Http.Features.Set<IHttpMaxRequestBodySizeFeature>(this);
    }

    public HttpContext Http { get; } = new DefaultHttpContext();

    public bool IsAborted { get; private set; }

    public CancellationToken RequestAborted { get; set; }

    public bool IsReadOnly => true;

    public long? MaxRequestBodySize { get; set; } = 2 << 20;

    public void Abort() => IsAborted = true;

    public override void OnCompleted(Func<object, Task> callback, object state) => _onCompleted = () => callback(state);

    public Task EndAsync() => _onCompleted?.Invoke() ?? Task.CompletedTask;
}
