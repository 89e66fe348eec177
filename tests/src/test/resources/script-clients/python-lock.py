"""Clients compete for one lock of redis-py. See ScriptClientsTest for the arguments and the output."""
import sys
import threading
import time

import redis

TIME_TO_LIVE = 3
guard = threading.Lock()
valid_until = {}


def compete(client_number, port):
    lock = redis.Redis('127.0.0.1', port).lock('python', timeout=TIME_TO_LIVE)
    while True:
        try:
            asked = time.monotonic()
            if not lock.acquire(blocking=False):
                time.sleep(0.005)
                continue
            with guard:
                valid_until[client_number] = asked + TIME_TO_LIVE
                print(sum(end > time.monotonic() for end in valid_until.values()), flush=True)
            try:
                lock.extend(TIME_TO_LIVE, replace_ttl=True)
            finally:
                with guard:
                    del valid_until[client_number]
            lock.release()
        except redis.RedisError as error:
            print(error, file=sys.stderr)
            time.sleep(0.05)


for number, text in enumerate(sys.argv[1:] * 2):
    threading.Thread(target=compete, args=(number, int(text)), daemon=True).start()
sys.stdin.read()
