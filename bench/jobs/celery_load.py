"""A producer or a worker of Celery. See JobApplication for the arguments and the output."""
import os
import sys

from celery import Celery

role, url = sys.argv[1:]
app = Celery('jobs', broker=url, backend=url)


@app.task(name='work')
def work(job):
    # The worker redirects sys.stdout.
    os.write(1, f'done {job}\n'.encode())
    return job


if role == 'work':
    app.worker_main(['--quiet', 'worker', '--concurrency=2', '--without-mingle'])
else:
    for line in sys.stdin:
        work.delay(line.strip())
