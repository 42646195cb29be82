namespace Akka.Zab.Testing;

/// <summary>ZooKeeper's operation codes for the requests that this project builds itself.</summary>
public static class RequestType
{
    public const int Create = 1, Delete = 2, GetData = 4, SetData = 5, GetChildren = 8, Sync = 9, MultiRead = 22,
        AddWatch = 106, CloseSession = -11;
}
