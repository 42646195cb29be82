using Akka.Configuration;

namespace Akka.Zab.Client;

/// <summary>An error or a warning about a setting.</summary>
/// <param name="Text">The message, without a location.</param>
/// <param name="Keys">The full path of the setting, and then those of the settings that conflict with it.</param>
internal sealed record SettingProblem(string Text, params string[] Keys)
{
    /// <summary>The entry of a list, counted from 1; 0 for the whole setting.</summary>
    public int Entry { get; init; }

    /// <summary>True for an error, false for a warning.</summary>
    public bool IsError { get; init; }

    /// <summary>Returns a warning that begins with the key and a colon.</summary>
    public static SettingProblem About(string key, string text) => new($"{key}: {text}", key);

    /// <summary>Returns an error whose sentence begins with the key.</summary>
    public static ConfigurationException Error(string key, string rest, params string[] others) =>
        new SettingProblem($"{key} {rest}.", [key, .. others]).ToException();

    /// <summary>Returns the error that an exception carries; otherwise one without keys.</summary>
    public static SettingProblem Of(Exception exception) =>
        exception.Data[nameof(SettingProblem)] as SettingProblem ?? new(exception.Message) { IsError = true };

    /// <summary>Makes this an error. It is no subclass, because users' tests expect the documented type.</summary>
    public ConfigurationException ToException(Exception? cause = null) =>
        new(Text, cause) { Data = { [nameof(SettingProblem)] = this with { IsError = true } } };
}
