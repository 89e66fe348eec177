"""A producer or a worker of RQ. See JobQueuesTest for the arguments and the output."""
import os
import runpy
import sys

from rq import Queue, Retry, Worker, get_current_job

RETRIES = 3


def say(line):
    os.write(1, f'{line}\n'.encode())


def work(job):
    if job.startswith('retried') and get_current_job().retries_left == RETRIES:
        raise RuntimeError('first attempt')
    say(f'done {job}')


role, target = sys.argv[1:]
settings = runpy.run_path(target)
queue = Queue(connection=settings['connection'])
say('ready')
if role == 'work':
    Worker([queue], connection=queue.connection).work(logging_level='WARNING')
else:
    for request in map(str.strip, sys.stdin):
        try:
            queue.enqueue('__main__.work', request, job_id=request, retry=Retry(RETRIES))
            say(f'added {request}')
        except Exception as error:
            say(f'failed {request} {error!r}')
