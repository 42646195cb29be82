namespace Akka.Zab.Testing;

/// <summary>
/// Sets a variable of the test process until it is disposed. If other tests or their servers read that variable, the
/// test belongs in the collection <see cref="Collection"/>, which runs alone.
/// </summary>
public sealed class EnvironmentVariable : IDisposable
{
    public const string Collection = "Environment";

    private readonly string _name;
    private readonly string? _original;

    public EnvironmentVariable(string name, string value)
    {
        (_name, _original) = (name, Environment.GetEnvironmentVariable(name));
        Environment.SetEnvironmentVariable(name, value);
    }

    public void Dispose() => Environment.SetEnvironmentVariable(_name, _original);
}
