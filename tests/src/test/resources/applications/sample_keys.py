"""Fills or empties the Redis on port 6379, or neither. Then prints the keys that Bellwether can take."""
import hashlib
import random
import sys

import redis

client = redis.Redis()
noise = random.Random(1).randbytes
READS = {
    b'string': client.get,
    b'hash': lambda key: sorted(client.hgetall(key).items()),
    b'list': lambda key: client.lrange(key, 0, -1),
    b'set': lambda key: sorted(client.smembers(key)),
    b'zset': lambda key: client.zrange(key, 0, -1, withscores=True),
    b'stream': lambda key: (client.xrange(key), client.xpending(key, 'group')),
}

if sys.argv[1] == 'empty':
    client.flushall()
if sys.argv[1] == 'fill':
    client.set(b'binary \xff\x00', b'')
    client.set('long-string', noise(3 << 20))
    client.set('session', 'x', ex=3600)
    client.hset('hash', mapping={n: noise(20) for n in range(1000)})
    client.expire('hash', 3600)
    client.rpush('list', *(noise(300) for _ in range(5000)))
    client.sadd('set', 1, 2, 'three')
    client.zadd('zset', {'a': 0.1, 'b': -2})
    client.xadd('stream', {'field': 'value'})
    client.xgroup_create('stream', 'group', 0)
    client.xreadgroup('group', 'consumer', {'stream': '>'})
    client.rpush('long-list', *(noise(300) for _ in range(10_000)))
    client.rpush('long-element', noise(1_200_000))
    client.rpush('large-element', noise(33 << 20))
    client.rpush('large-list', *(noise(1 << 20) for _ in range(41)))
for key in sorted(client.keys()):
    if not key.startswith(b'large'):
        value = repr(READS[client.type(key)](key)).encode()
        print(key, client.ttl(key) > 0, hashlib.sha256(value).hexdigest())
