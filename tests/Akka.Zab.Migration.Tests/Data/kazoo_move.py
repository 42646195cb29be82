"""The kazoo client of a live migration. MovingClient.cs describes its commands."""
import itertools
import sys
import threading

from kazoo.client import KazooClient
from kazoo.exceptions import ConnectionLoss
from kazoo.retry import KazooRetry

hosts, root = sys.argv[1:]
acknowledged = []
progress = threading.Condition()
stopped, acquired, fired = threading.Event(), threading.Event(), threading.Event()


def retry_forever():
    return KazooRetry(max_tries=-1, delay=0.05, backoff=1)


def connect():
    client = KazooClient(hosts, timeout=60, connection_retry=retry_forever(), command_retry=retry_forever())
    client.start(timeout=60)
    return client


def write():
    for attempt in itertools.count():
        if stopped.wait(0.01):
            return
        try:
            path = holder.create(f"{root}/writes/{attempt}-", sequence=True)
        except ConnectionLoss:
            continue
        with progress:
            acknowledged.append(path.rsplit("/", 1)[1])
            progress.notify()


def wait_for_lock():
    contender = waiter.Lock(f"{root}/lock")
    # The recipe has no public retry option, and by default gives up when a second request is lost.
    contender._retry = retry_forever()
    if contender.acquire():
        acquired.set()


def start(target):
    thread = threading.Thread(target=target, daemon=True)
    thread.start()
    return thread


def session_of(client):
    client.retry(client.sync, root)
    return client.client_id[0]


def run(command):
    if command == "write":
        with progress:
            goal = len(acknowledged) + 10
            return str(progress.wait_for(lambda: len(acknowledged) >= goal, 60)).lower()
    if command == "state":
        return f"{session_of(holder):x} {session_of(waiter):x} acquired={acquired.is_set()} fired={fired.is_set()}".lower()
    if command == "stop":
        stopped.set()
        writer.join()
        return " ".join(acknowledged)
    if command == "release":
        holder.set(f"{root}/watched", b"changed")
        lock.release()
        return f"acquired={acquired.wait(30)} fired={fired.wait(30)}".lower()
    raise ValueError(command)


holder, waiter = connect(), connect()
holder.ensure_path(f"{root}/writes")
lock = holder.Lock(f"{root}/lock")
lock.acquire()
waiter.create(f"{root}/watched")
# kazoo drops plain watches on every disconnect; DataWatch sets its own again.
waiter.DataWatch(f"{root}/watched", lambda data, stat: fired.set() if data else None)
start(wait_for_lock)
while len(holder.get_children(f"{root}/lock")) < 2:
    pass
writer = start(write)
for line in sys.stdin:
    print("answer:", run(line.strip()), flush=True)
