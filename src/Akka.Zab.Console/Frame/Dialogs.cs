using Microsoft.AspNetCore.Components;

namespace Akka.Zab.Pages.Frame;

/// <summary>The dialog of one open page. A page has at most one, so a new dialog cancels the previous one.</summary>
internal sealed class Dialogs
{
    /// <summary>Raised when a dialog has opened or closed.</summary>
    public event Action? Changed;

    public OpenDialog? Current { get; private set; }

    /// <summary>Shows a component that renders a <see cref="Modal"/>, and waits until it closes.</summary>
    /// <returns>The dialog's result; null if it was cancelled.</returns>
    public async Task<string?> ShowAsync<T>(string title, params (string Name, object? Value)[] parameters)
        where T : IComponent
    {
        Current?.Close();
        var dialog = Current = new OpenDialog(typeof(T), title, parameters.ToDictionary());
        Changed?.Invoke();
        var result = await dialog.Result;
        if (Current == dialog) Current = null;
        Changed?.Invoke();
        return result;
    }
}

/// <summary>A dialog that is shown. Its component receives it as a cascading parameter.</summary>
internal sealed class OpenDialog(Type component, string title, Dictionary<string, object?> parameters)
{
    private readonly TaskCompletionSource<string?> _result = new();

    public Type Component => component;

    public string Title => title;

    public Dictionary<string, object?> Parameters => parameters;

    public Task<string?> Result => _result.Task;

    /// <summary>Closes the dialog. Without a result, it counts as cancelled.</summary>
    public void Close(string? result = null) => _result.TrySetResult(result);
}
