using System.Diagnostics.CodeAnalysis;
using Akka.Zab.Pages.Frame;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Forms;
using Microsoft.JSInterop;

namespace Akka.Zab.Pages.Znodes;

/// <summary>
/// Transfers values from and to the browser as streams. A single message that is too large would close the page's
/// connection.
/// </summary>
[SuppressMessage("Usage", "BL0016", Justification = "TryAsync catches the failures of the calls that it runs.")]
internal static class BrowserData
{
    /// <summary>Reads a text area as UTF-8.</summary>
    /// <param name="browser">The page.</param>
    /// <param name="area">The text area.</param>
    /// <param name="refusal">Returns an error for a size that is not to be transferred.</param>
    public static Task<Outcome<byte[]>> ReadAsync(
        IJSRuntime browser, ElementReference area, Func<long, string?> refusal) =>
        ReadPaddedAsync(browser, "zab.paddedText", area, refusal);

    /// <summary>Returns the names of the forms that were open when the page had to reload.</summary>
    public static async Task<string[]> PendingDraftsAsync(IJSRuntime browser) =>
        (await TryAsync<string[]>(async () => new(await browser.InvokeAsync<string[]>("zab.pendingDrafts"))))
        .Value ?? [];

    /// <summary>Returns the version that the editor's pending draft is based on; null if it is unusable.</summary>
    public static async Task<Draft?> ReadDraftAsync(IJSRuntime browser, string path)
    {
        var (json, _) = await ReadPaddedAsync(
            browser, "zab.paddedBase", Draft.Editor, static size => size > Draft.MaxBytes ? "Too large." : null);
        return json is null ? null : Draft.Parse(json, path);
    }

    /// <summary>Scrolls a list so that a row is in view. The position and the height are in pixels.</summary>
    public static Task RevealAsync(IJSRuntime browser, ElementReference list, int top, int height) =>
        TryAsync<bool>(async () =>
        {
            await browser.InvokeVoidAsync("zab.reveal", list, top, height);
            return new(true);
        });

    /// <summary>True if the editor has unsaved changes, or the browser does not say.</summary>
    public static async Task<bool> HasDraftAsync(IJSRuntime browser)
    {
        try
        {
            return await browser.InvokeAsync<bool>("zab.hasDraft");
        }
        catch (Exception e) when (e is JSException or JSDisconnectedException or OperationCanceledException)
        {
            return true;
        }
    }

    /// <summary>Reads a file, or refuses it before any transfer.</summary>
    public static Task<Outcome<byte[]>> ReadAsync(IBrowserFile file, DataLimit limit) => TryAsync<byte[]>(async () =>
    {
        if (limit.Refusal(file.Size) is { } error) return new(null, error);
        var data = new byte[file.Size];
        if (data.Length == 0) return new(data);
        await using var stream = file.OpenReadStream(limit.Bytes);
        await stream.ReadExactlyAsync(data);
        return new(data);
    });

    /// <summary>Makes the browser save the data of a znode as a file.</summary>
    /// <returns>The error message; null on success.</returns>
    public static async Task<string?> DownloadAsync(IJSRuntime browser, string path, byte[] data) =>
        (await TryAsync<byte[]>(async () =>
        {
            using var stream = new DotNetStreamReference(new MemoryStream(data, writable: false));
            await browser.InvokeVoidAsync("zab.download", DownloadName.Of(path, data), stream);
            return new(data);
        })).Error;

    private static Task<Outcome<byte[]>> ReadPaddedAsync(
        IJSRuntime browser, string function, object source, Func<long, string?> refusal) => TryAsync<byte[]>(async () =>
        {
            // The script appends one byte, because Blazor rejects an empty stream.
            await using var text = await browser.InvokeAsync<IJSStreamReference>(function, source);
            if (refusal(text.Length - 1) is { } error) return new(null, error);
            await using var stream = await text.OpenReadStreamAsync(text.Length);
            var data = new byte[text.Length];
            await stream.ReadExactlyAsync(data);
            return new(data[..^1]);
        });

    private static async Task<Outcome<T>> TryAsync<T>(Func<Task<Outcome<T>>> transfer)
    {
        try
        {
            return await transfer();
        }
        catch (Exception e)
            when (e is JSException or JSDisconnectedException or IOException or TimeoutException
                or InvalidOperationException or OperationCanceledException)
        {
            return new(default, "The transfer between the browser and the server failed. Try again.");
        }
    }
}
