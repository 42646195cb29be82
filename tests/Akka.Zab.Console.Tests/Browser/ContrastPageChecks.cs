using Akka.Zab.Testing;
using Deque.AxeCore.Commons;
using Microsoft.Playwright;

namespace Akka.Zab.Pages.Tests.Browser;

/// <summary>Runs axe-core's contrast rule in the light and the dark theme.</summary>
internal static class ContrastPageChecks
{
    private const string FindFaults = """
        async selector => {
            // Colours are measured at rest, not halfway through a fade.
            const still = new CSSStyleSheet();
            still.replaceSync('*{animation:none!important;transition:none!important}'
                + '.mud-snackbar,[aria-busy] .box>*{opacity:1!important}');
            document.adoptedStyleSheets = [still];
            // axe skips an overlay whose lines lie above different elements, so the page beneath it is hidden.
            const isOverlay = !document.querySelector(selector).matches('body, .frame *');
            if (isOverlay) still.insertRule('.frame{visibility:hidden}');
            const { passes, violations, incomplete } = await axe.run(
                selector, { runOnly: ['color-contrast'], elementRef: true, preload: false, selectors: false });
            if (isOverlay) still.deleteRule(0);
            const nodes = results => results.flatMap(rule => rule.nodes);
            // axe leaves text in exactly its background's colour, and single characters, to a manual review.
            const undecided = nodes(incomplete).filter(node => node.any[0]?.data?.contrastRatio > 0);
            const faults = [...nodes(violations), ...undecided].filter(node => node.element.isConnected)
                .map(node => `${node.html}: ${node.any[0].message}`);
            return faults.length + passes.length > 0 ? faults : ['No text could be measured.'];
        }
        """;

    private static readonly string Axe = new BundledAxeScriptProvider().GetScript();

    /// <summary>Waits for an element, and checks the text in it.</summary>
    public static async Task ExpectContrastAsync(this IPage page, string selector = "main")
    {
        await page.Locator(selector).First.WaitForAsync();
        if (!await page.EvaluateAsync<bool>("'axe' in window")) await page.EvaluateAsync($"() => {{ {Axe}\n}}");
        foreach (var theme in (ColorScheme[])[ColorScheme.Dark, ColorScheme.Light])
        {
            await page.EmulateMediaAsync(new() { ColorScheme = theme });
            var faults = await page.EvaluateAsync<string[]>(FindFaults, selector);
            Assert.True(faults is [], $"{theme} theme, {selector} of {page.Url}:\n{string.Join('\n', faults)}");
        }
    }

    public static Task ExpectDialogContrastAsync(this IPage page) => page.ExpectContrastAsync(".mud-dialog");
}
