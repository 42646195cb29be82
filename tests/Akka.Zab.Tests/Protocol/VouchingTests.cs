using Akka.Actor;
using Akka.Zab.Protocol;

namespace Akka.Zab.Tests.Protocol;

/// <summary>Authentication of the messages outside a link.</summary>
public class VouchingTests
{
    private const string Secret = "a secret of the ensemble";

    private static readonly Address One = new("akka.tcp", "zab", "one", 1);
    private static readonly Address Two = new("akka.tcp", "zab", "two", 2);
    private static readonly Address Three = new("akka.tcp", "zab", "three", 3);
    private static readonly PeerPing Message = new(1, 2, 3);

    private readonly Vouching _one = new(Secret, One);
    private readonly Vouching _two = new(Secret, Two);

    [Fact]
    public void The_first_message_to_a_process_is_answered_by_an_introduction_and_accepted_when_resent()
    {
        var first = _one.Say(Message, Two);
        Assert.Equal(Credit.Stale, _two.Judge(first, One));
        Assert.Equal(Credit.Good, _one.Meet(_two.Introduce(first.Proof, One), Two, out var again));
        Assert.Same(Message, again);
        Assert.Equal(Credit.Good, _two.Judge(_one.Say(again!, Two), One));
        Assert.Equal(Credit.Good, _two.Judge(_one.Say(Message, Two), One));
    }

    [Fact]
    public void A_message_cannot_be_replayed_to_the_same_process_a_later_one_or_another_server()
    {
        Acquaint(_one, _two, One, Two);
        var said = _one.Say(Message, Two);
        Assert.Equal(Credit.Good, _two.Judge(said, One));
        Assert.Equal(Credit.Stale, _two.Judge(said, One));
        Assert.Equal(Credit.Stale, new Vouching(Secret, Two).Judge(said, One));
        Assert.Equal(Credit.None, new Vouching(Secret, Three).Judge(said, One));
        Assert.Equal(Credit.None, _two.Judge(said, Three));
    }

    [Fact]
    public void A_server_that_has_restarted_is_accepted_after_an_introduction()
    {
        Acquaint(_one, _two, One, Two);
        for (var i = 0; i < 10; i++) Assert.Equal(Credit.Good, _two.Judge(_one.Say(Message, Two), One));
        var later = new Vouching(Secret, One);
        Acquaint(later, _two, One, Two);
        Assert.Equal(Credit.Good, _two.Judge(later.Say(Message, Two), One));
    }

    [Fact]
    public void A_modified_message_is_refused()
    {
        Acquaint(_one, _two, One, Two);
        var said = _one.Say(Message, Two);
        Assert.Equal(Credit.None, _two.Judge(said with { Number = said.Number + 1 }, One));
        Assert.Equal(Credit.None, _two.Judge(said with { Statement = ServerCatalogue.Messages.Write(Message with { Question = 4 }) }, One));
        Assert.Equal(Credit.None, _two.Judge(said with { Life = [] }, One));
        Assert.Equal(Credit.None, _two.Judge(said with { Proof = [] }, One));
        Assert.Equal(Credit.None, _two.Judge(said with { Proof = null! }, One));
        Assert.Equal(Credit.Good, _two.Judge(said, One));
    }

    [Fact]
    public void An_introduction_with_another_secret_or_for_another_message_is_ignored()
    {
        var said = _one.Say(Message, Two);
        Assert.Equal(Credit.None, _one.Meet(new Vouching("another one", Two).Introduce(said.Proof, One), Two, out _));
        Assert.Equal(Credit.Stale, _one.Meet(_two.Introduce([1, 2, 3], One), Two, out var again));
        Assert.Null(again);
        Assert.Equal(Credit.None, _one.Meet(_two.Introduce(said.Proof, One) with { Number = long.MaxValue }, Two, out _));
        Assert.Equal(Credit.Good, _one.Meet(_two.Introduce(said.Proof, One), Two, out _));
    }

    private static void Acquaint(Vouching one, Vouching other, Address address, Address otherAddress)
    {
        var said = one.Say(Message, otherAddress);
        Assert.Equal(Credit.Stale, other.Judge(said, address));
        Assert.Equal(Credit.Good, one.Meet(other.Introduce(said.Proof, address), otherAddress, out _));
    }
}
