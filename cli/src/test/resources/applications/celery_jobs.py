"""A producer or a worker of Celery. See JobQueuesTest for the arguments and the output."""
import os
import sys

from celery import Celery, group, signals

BULK = 1000
role, port = sys.argv[1:]
app = Celery('jobs', broker=f'redis://127.0.0.1:{port}/5', backend=f'redis://127.0.0.1:{port}/6')
app.conf.task_acks_late = True


def say(line):
    """Writes past the worker's redirection of sys.stdout."""
    os.write(1, f'{line}\n'.encode())


@app.task(name='work', bind=True)
def work(task, job):
    if job.startswith('retried') and task.request.retries == 0:
        raise task.retry(countdown=0.2)
    say(f'done {job}')
    return job


def add(job):
    if job.startswith('bulk'):
        group(work.s(f'{job}-{n}') for n in range(BULK)).apply_async()
    else:
        work.apply_async([job], countdown=1 if job.startswith('delayed') else None)


if role == 'work':
    signals.worker_ready.connect(lambda **_: say('ready'), weak=False)
    app.worker_main(['--quiet', 'worker', '--concurrency=2', f'--hostname=worker-{port}'])
else:
    say('ready')
    for request in map(str.strip, sys.stdin):
        try:
            add(request)
            say(f'added {request}')
        except Exception as error:
            say(f'failed {request} {error!r}')
