namespace Akka.Zab.Migration;

/// <summary>The constants of ZooKeeper's files, which are the same from 3.4 to 3.9.</summary>
internal static class FileFormat
{
    /// <summary>The subfolder of <c>dataDir</c> and <c>dataLogDir</c> that has the files.</summary>
    public const string Folder = "version-2";

    /// <summary>"ZKSN".</summary>
    public const int SnapshotMagic = 0x5A4B534E;

    /// <summary>"ZKLG".</summary>
    public const int LogMagic = 0x5A4B4C47;

    public const int Version = 2;

    /// <summary>The version of <see cref="ZooKeeperDigest"/>.</summary>
    public const int DigestVersion = 2;

    /// <summary>The key of the open ACL, which no snapshot lists.</summary>
    public const long OpenAclKey = -1;
}
