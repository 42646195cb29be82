using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// The ACLs that one transaction has removed from a path, by deleting its znode or setting its ACL. They decide who may
/// receive watch events. Null is the open ACL, so the default value stands for the deletion of an open znode.
/// </summary>
/// <param name="Before">The ACL before the transaction; null if the znode did not exist.</param>
/// <param name="Deleted">The last ACL other than the open one with which the transaction deleted the znode.</param>
internal readonly record struct FormerAcl(IReadOnlyList<Acl>? Before, IReadOnlyList<Acl>? Deleted);
