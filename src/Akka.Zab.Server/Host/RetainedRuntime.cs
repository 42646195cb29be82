using System.IO.MemoryMappedFiles;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;

namespace Akka.Zab.Server.Host;

/// <summary>
/// Keeps the shared .NET runtime loadable after a patch has deleted its folders. Each assembly is mapped, which takes
/// neither a descriptor nor memory, and is loaded from that mapping only if it is needed and its file is gone.
/// </summary>
/// <remarks>The patch's own assemblies must not be used, because they are compiled against its core library.</remarks>
internal sealed class RetainedRuntime
{
    private readonly Dictionary<string, Lazy<Assembly>> _assemblies = new(StringComparer.OrdinalIgnoreCase);

    // The default context loads the runtime's assemblies only from their original paths.
    private readonly AssemblyLoadContext _context = new(nameof(RetainedRuntime));

    /// <summary>Does nothing in a self-contained program, or on Windows, where a mapping would block a patch.</summary>
    public static void Begin()
    {
        if (OperatingSystem.IsWindows()) return;
        var retained = new RetainedRuntime();
        foreach (var folder in Hosting.MissingFiles.RuntimeManifests.Select(Path.GetDirectoryName))
            Try(() => Array.ForEach(Directory.GetFiles(folder!), file => Try(() => retained.Retain(file))));
        AppDomain.CurrentDomain.AssemblyResolve += (_, missing) => retained.Resolve(new AssemblyName(missing.Name));
    }

    private static void Try(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // The program also runs without this protection.
        }
    }

    private void Retain(string file)
    {
        var name = Path.GetFileNameWithoutExtension(file);
        // The dynamic linker finds a loaded library by its path, even if the file is gone.
        if (name.StartsWith("libSystem.", StringComparison.Ordinal)) _ = NativeLibrary.TryLoad(file, out _);
        if (Path.GetExtension(file) != ".dll") return;
        using var mapping = MemoryMappedFile.CreateFromFile(file, FileMode.Open, null, 0, MemoryMappedFileAccess.Read);
        Stream image = mapping.CreateViewStream(0, 0, MemoryMappedFileAccess.Read);
        _assemblies[name] = new(() => _context.LoadFromStream(image));
    }

    private Assembly? Resolve(AssemblyName name) => _assemblies.TryGetValue(name.Name!, out var one) ? one.Value : null;
}
