"""Delays IP packets in user space, because many kernels are built without netem.

Run as `delay_line.py DEVICE MILLISECONDS` in a router's namespace. Every packet that is routed to the TUN device re-enters the
router from that device after the delay. The program exits when its standard input closes."""
import collections
import fcntl
import os
import select
import struct
import sys
import time

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000   # <linux/if_tun.h>
PACKET_BYTES_MAX = 65536


def run(device: str, delay_s: float) -> None:
    tun = os.open('/dev/net/tun', os.O_RDWR)
    fcntl.ioctl(tun, TUNSETIFF, struct.pack('16sH22x', device.encode(), IFF_TUN | IFF_NO_PI))
    print('ready', flush=True)
    queue: collections.deque[tuple[float, bytes]] = collections.deque()
    while True:
        timeout_s = max(0, queue[0][0] - time.monotonic()) if queue else None
        readable, _, _ = select.select([tun, sys.stdin], [], [], timeout_s)
        if sys.stdin in readable:
            return
        if tun in readable:
            queue.append((time.monotonic() + delay_s, os.read(tun, PACKET_BYTES_MAX)))
        while queue and queue[0][0] <= time.monotonic():
            os.write(tun, queue.popleft()[1])


if __name__ == '__main__':
    run(sys.argv[1], float(sys.argv[2]) / 1000)
