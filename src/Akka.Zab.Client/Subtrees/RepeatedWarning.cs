namespace Akka.Zab.Client.Subtrees;

/// <summary>A warning that many znodes can cause. The first few are named, and the rest are counted.</summary>
internal sealed class RepeatedWarning
{
    private const int MaxNamed = 10;

    private readonly List<string> _named = [];
    private int _others;

    public IEnumerable<string> Sentences =>
        _others == 0 ? _named : _named.Append($"That also applies to {_others} more.");

    public void Add(string sentence)
    {
        if (_named.Count < MaxNamed) _named.Add(sentence);
        else _others++;
    }
}
