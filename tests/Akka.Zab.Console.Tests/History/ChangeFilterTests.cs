using Akka.Zab.Pages.History;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.HtmlRendering.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Akka.Zab.Pages.Tests.History;

public sealed class ChangeFilterTests
{
    [Fact]
    public async Task The_checkbox_keeps_a_click_until_the_url_changes()
    {
        var navigation = new PendingNavigation();
        await using var services = new ServiceCollection().AddSingleton<NavigationManager>(navigation)
            .BuildServiceProvider();
        await using var page = new FilterRenderer(services);

        await page.Dispatcher.InvokeAsync(async () =>
        {
            await page.RenderAsync(new HistoryFilter());
            await page.CheckAsync();
            Assert.Equal("http://console.test/history?queues=on", navigation.Requested);

            // The parent renders again, as it does for each new row, before the browser has changed the URL.
            Assert.Contains("checked", await page.RenderAsync(new HistoryFilter()));
            Assert.Contains("checked", await page.RenderAsync(new HistoryFilter(WithQueues: true)));
            Assert.DoesNotContain("checked", await page.RenderAsync(new HistoryFilter()));
        });
    }

    private sealed class PendingNavigation : NavigationManager
    {
        public PendingNavigation() => Initialize("http://console.test/", "http://console.test/history");

        public string? Requested { get; private set; }

        protected override void NavigateToCore(string uri, NavigationOptions options) => Requested = uri;
    }

#pragma warning disable BL0006 // Only a renderer can raise an event without a browser.
    private sealed class FilterRenderer(IServiceProvider services)
        : StaticHtmlRenderer(services, NullLoggerFactory.Instance)
    {
        private int? _id;

        public async Task<string> RenderAsync(HistoryFilter filter)
        {
            _id ??= AssignRootComponentId(InstantiateComponent(typeof(ChangeFilter)));
            await RenderRootComponentAsync(
                _id.Value, ParameterView.FromDictionary(new Dictionary<string, object?> { ["Filter"] = filter }));
            using var html = new StringWriter();
            WriteComponentHtml(_id.Value, html);
            return html.ToString();
        }

        public Task CheckAsync() => DispatchEventAsync(
            GetCurrentRenderTreeFrames(_id!.Value).Array.First(static frame => frame.AttributeName == "onchange")
                .AttributeEventHandlerId,
            null, new ChangeEventArgs { Value = true });
    }
#pragma warning restore BL0006
}
