namespace Akka.Zab.Testing;

/// <summary>A theory that is skipped unless these files are installed.</summary>
public sealed class InstalledTheoryAttribute : TheoryAttribute
{
    public InstalledTheoryAttribute(params string[] files)
    {
        if (Array.Find(files, file => !Path.Exists(file)) is { } missing) Skip = $"{missing} is not installed.";
    }
}
