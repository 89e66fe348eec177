"""Ends processes as a loss of power does: their TCP connections fall silent, and stay open.

usage: power_loss.py PORT PID...

It takes over the processes' connections, except those on the local PORT, kills the processes, and
prints `down`. The connections close when its input ends. It needs Linux 5.6, and the right to trace
the processes."""
import contextlib
import ctypes
import os
import signal
import socket
import sys

PIDFD_GETFD = 438
# No segment has the highest TTL, so the socket drops them all.
IP_MINTTL = 21
libc = ctypes.CDLL(None, use_errno=True)


def sockets_of(pid):
    process = os.pidfd_open(pid)
    for number in os.listdir(f'/proc/{pid}/fd'):
        if os.readlink(f'/proc/{pid}/fd/{number}').startswith('socket:'):
            copy = libc.syscall(PIDFD_GETFD, process, int(number), 0)
            if copy < 0:
                sys.exit(os.strerror(ctypes.get_errno()))
            yield socket.socket(fileno=copy)


port, *pids = map(int, sys.argv[1:])
silent = []
for pid in pids:
    # A child process may have exited meanwhile.
    with contextlib.suppress(ProcessLookupError, FileNotFoundError):
        os.kill(pid, signal.SIGSTOP)
        for each in sockets_of(pid):
            if each.proto == socket.IPPROTO_TCP and each.getsockname()[1] != port:
                each.setsockopt(socket.IPPROTO_IP, IP_MINTTL, 255)
                silent.append(each)
            else:
                each.close()
for pid in pids:
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, signal.SIGKILL)
print('down', flush=True)
sys.stdin.read()
