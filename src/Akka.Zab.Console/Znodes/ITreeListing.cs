using Akka.Zab.Client;

namespace Akka.Zab.Pages.Znodes;

/// <summary>The part of a tree, present or past, that the tree view needs.</summary>
internal interface ITreeListing
{
    /// <summary>Returns the stat; null if the znode is missing or not readable.</summary>
    Stat? StatOf(string path);

    /// <summary>Returns the number of children; null if the znode is not readable.</summary>
    int? ChildCountOf(string path);

    /// <summary>Returns the sorted names of the children; empty if the znode is missing or not readable.</summary>
    IReadOnlyList<string> NamesIn(string path);
}
