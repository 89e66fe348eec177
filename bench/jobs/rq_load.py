"""A producer or a worker of RQ. See JobApplication for the arguments and the output."""
import sys

from redis import Redis
from rq import Queue, Worker


def work(job):
    print('done', job, flush=True)


role, url = sys.argv[1:]
queue = Queue(connection=Redis.from_url(url))
if role == 'work':
    Worker([queue], connection=queue.connection).work(logging_level='WARNING')
else:
    for line in sys.stdin:
        queue.enqueue('__main__.work', line.strip())
