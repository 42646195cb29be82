namespace Akka.Zab.Client;

/// <summary>A client's write that names one path.</summary>
internal interface IPathWrite
{
    string Path { get; }

    /// <summary>Returns the same write for another path.</summary>
    WriteRequest At(string path);
}
