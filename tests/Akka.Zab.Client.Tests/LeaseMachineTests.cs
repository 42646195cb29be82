using Akka.Zab.Client.Coordination;

namespace Akka.Zab.Client.Tests;

/// <summary>Every short interleaving of calls, timeouts, replies and losses, against the contract of a lease.</summary>
public sealed class LeaseMachineTests
{
    private const int Length = 7;

    private static readonly Exception Failure = new TimeoutException();

    // A reconnect only delays a reply. An expired session is a failed write, or a loss.
    private enum Step
    {
        Acquire,
        Release,
        Timeout,
        Succeed,
        Deny,
        Fail,
        Lose,
        StopTime,
    }

    [Fact]
    public void The_contract_holds_in_every_interleaving() => Assert.InRange(Explore([]), 10_000, int.MaxValue);

    private static int Explore(Step[] steps)
    {
        var run = new Run(steps);
        if (!steps.All(run.Take)) return 0;
        run.Finish();
        return 1 + (steps.Length == Length ? 0 : Enum.GetValues<Step>().Sum(step => Explore([.. steps, step])));
    }

    private sealed class Run : ILeaseHost
    {
        private readonly Step[] _steps;
        private readonly LeaseMachine _machine;
        private readonly List<(Step Kind, TaskCompletionSource<bool> Call)> _waiting = [];
        private bool _isCreating, _isDeleting, _exists, _believes, _wasLost, _hasReleased;

        public Run(Step[] steps) => (_steps, _machine) = (steps, new LeaseMachine(this));

        public void Create()
        {
            Require(!_isCreating && !_isDeleting && !_exists, "a create starts only when nothing is left");
            _isCreating = true;
        }

        public void Delete()
        {
            Require(_exists && !_isDeleting && !_believes, "only a znode that the owner has given up is deleted");
            _isDeleting = true;
        }

        /// <summary>Returns false if the step is impossible now.</summary>
        public bool Take(Step step)
        {
            var (call, error) = (new TaskCompletionSource<bool>(), step == Step.Fail ? Failure : null);
            switch (step)
            {
                case Step.Acquire or Step.Release:
                    _waiting.Add((step, call));
                    (_hasReleased, _wasLost) = (step == Step.Release, false);
                    _believes &= !_hasReleased;
                    if (_hasReleased) _machine.Release(call);
                    else _machine.Acquire(call);
                    break;
                case Step.Timeout when _waiting is [var oldest, ..]:
                    _machine.OnTimeout(oldest.Call, Failure);
                    break;
                case Step.Succeed or Step.Deny or Step.Fail when _isCreating:
                    (_isCreating, _exists) = (false, step == Step.Succeed);
                    if (_exists) _machine.OnCreated();
                    else _machine.OnNotCreated(error);
                    break;
                case Step.Succeed or Step.Fail when _isDeleting:
                    (_isDeleting, _exists) = (false, false);
                    _machine.OnDeleted(error);
                    break;
                case Step.Lose when _exists:
                    Require(_machine.OnLost() == _believes, "exactly a holder is told of a loss");
                    (_wasLost, _believes) = (_wasLost || _believes, false);
                    break;
                case Step.StopTime when _exists:
                    _wasLost = false;
                    _machine.OnStopTimeElapsed();
                    break;
                default:
                    return false;
            }
            CheckResults(step);
            return true;
        }

        public void Finish()
        {
            for (var replies = 1; Take(Step.Succeed); replies++) Require(replies <= 3, "the writes come to an end");
            Require(_waiting.Count == 0, "every call ends");
            Require(_exists == (_believes || _wasLost), "no znode is left behind");
        }

        private void CheckResults(Step cause)
        {
            foreach (var (kind, call) in _waiting.Where(one => one.Call.Task is { IsCompleted: true, Exception: null }))
            {
                if (kind == Step.Release) Require(!_exists, "a released lease is free");
                else if (call.Task.Result) Require((_believes = _exists) && !_hasReleased, "an acquired lease is held");
                else Require(cause is Step.Deny or Step.Release, "an acquire fails only for a reason");
            }
            _waiting.RemoveAll(one => one.Call.Task.IsCompleted);
            Require(_machine.IsHeld == _believes && !(_believes && _isDeleting), "a check agrees with the results");
        }

        private void Require(bool holds, string rule)
        {
            if (!holds) Assert.Fail($"{string.Join(", ", _steps)}: {rule}");
        }
    }
}
