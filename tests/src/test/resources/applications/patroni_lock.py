"""Two members of Patroni share a leader lock. The test kills the only node that they were told.

Argument: HOST:PORT of that node.
"""
import os
import sys
import time

from patroni.dcs.etcd3 import Etcd3


def member(name):
    return Etcd3({"namespace": "/service/", "scope": "shop", "name": name, "ttl": 20,
                  "retry_timeout": 10, "loop_wait": 1, "hosts": sys.argv[1]})


def await_leader(observer, name):
    while getattr(observer.get_cluster().leader, "name", None) != name:
        time.sleep(0.1)


first, second = member("first"), member("second")
first.get_cluster()
assert first.initialize(True, "1")
assert first.touch_member({"state": "running"})
assert first.attempt_to_acquire_leader()
await_leader(second, "first")
assert not second.attempt_to_acquire_leader()
print("ready", flush=True)
sys.stdin.readline()

await_leader(first, "first")
assert first.update_leader(1)
assert not second.attempt_to_acquire_leader()
first.get_cluster()
assert first.delete_leader()
await_leader(second, None)
assert second.attempt_to_acquire_leader()
await_leader(first, "second")
print("done", flush=True)
os._exit(0)  # Patroni's threads do not end.
