"""A slow line between two network namespaces: a process that takes packets in on one side and gives
them out on the other, late, not too many a second, and not all of them. Needs root."""
import argparse
import contextlib
import ctypes
import fcntl
import heapq
import os
import random
import select
import socket
import struct
import subprocess
import sys
import time
from dataclasses import dataclass

from network import Network, ip
from support import Failed, wait_until

TUNSETIFF = 0x400454CA
IFF_TAP, IFF_NO_PI = 0x0002, 0x1000
CLONE_NEWNET = 0x40000000


@dataclass
class Quality:
    """What a line is like, in either direction."""

    bits_per_second: int
    delay: float = 0.02  # seconds, one way
    loss: float = 0.0  # of all packets
    queue: float = 0.4  # seconds that the last of what waits may have to wait; the rest is dropped
    only_with: str = ""  # the one host to which the line is such; to all others it is fast


class SlowLine:
    """Adds a host to a network that reaches the others over a line of some quality."""

    def __init__(self, network: Network, host: str, quality: Quality) -> None:
        self.host, self.quality = host, quality
        number = len(network.addresses)
        network.addresses[host] = f"10.0.0.{number + 1}"
        space = network.add_space(host)
        port = f"line{number}"
        command = [sys.executable, __file__, network.switch, port, space, "eth0",
                   str(quality.bits_per_second), str(quality.delay), str(quality.loss),
                   str(quality.queue), network.addresses.get(quality.only_with, "")]
        self.process = subprocess.Popen(command, stdout=subprocess.PIPE)
        assert self.process.stdout is not None
        if self.process.stdout.readline() != b"ready\n":
            raise Failed("the slow line did not come up")
        ip("-n", network.switch, "link", "set", port, "master", "switch", "up")
        ip("-n", space, "addr", "add", network.addresses[host] + "/24", "dev", "eth0")
        for device in ("lo", "eth0"):
            ip("-n", space, "link", "set", device, "up")
        wait_until(lambda: self.process.poll() is None, "the slow line")

    def end(self) -> None:
        self.process.kill()
        self.process.wait()


def open_tap(space: str, name: str) -> int:
    """A network device in that namespace whose packets this process reads and writes."""
    with open(f"/run/netns/{space}", "rb") as file:
        if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), "setns")
    tap = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(tap, TUNSETIFF, struct.pack("16sH", name.encode(), IFF_TAP | IFF_NO_PI))
    return tap


@dataclass
class Direction:
    """One way of the line."""

    source: int
    target: int
    free: float = 0.0  # when the last packet will have left


def is_between(packet: bytes, address: str) -> bool:
    """Whether this Ethernet frame carries IPv4 from or to that address."""
    number = socket.inet_aton(address)
    return packet[12:14] == b"\x08\x00" and number in (packet[26:30], packet[30:34])


def crosses_line(packet: bytes, quality: Quality) -> bool:
    """A real line ends at a router, so it carries no ARP. After three lost answers of ARP, Linux
    would say that the other host is unreachable."""
    is_arp = packet[12:14] == b"\x08\x06"
    return not is_arp and (not quality.only_with or is_between(packet, quality.only_with))


def carry(taps: tuple[int, int], quality: Quality) -> None:
    """Moves packets until the process is ended."""
    chance = random.Random(19)
    ways = {taps[0]: Direction(taps[0], taps[1]), taps[1]: Direction(taps[1], taps[0])}
    flying: list[tuple[float, int, int, bytes]] = []
    count = 0
    while True:
        now = time.monotonic()
        while flying and flying[0][0] <= now:
            _, _, target, packet = heapq.heappop(flying)
            with contextlib.suppress(OSError):  # the device is not up yet
                os.write(target, packet)
        wait = flying[0][0] - now if flying else None
        for tap in select.select(list(taps), [], [], wait)[0]:
            way, packet, now = ways[tap], os.read(tap, 65536), time.monotonic()
            if not crosses_line(packet, quality):
                with contextlib.suppress(OSError):
                    os.write(way.target, packet)
                continue
            if way.free - now > quality.queue or chance.random() < quality.loss:
                continue
            way.free = max(way.free, now) + len(packet) * 8 / quality.bits_per_second
            count += 1
            heapq.heappush(flying, (way.free + quality.delay, count, way.target, packet))


def main() -> None:
    """The process of a line."""
    parser = argparse.ArgumentParser()
    for name in ("space", "device", "other_space", "other_device"):
        parser.add_argument(name)
    for name in ("bits_per_second", "delay", "loss", "queue"):
        parser.add_argument(name, type=float)
    parser.add_argument("only_with", help="an address, or nothing")
    given = parser.parse_args()
    taps = (open_tap(given.space, given.device), open_tap(given.other_space, given.other_device))
    print("ready", flush=True)
    carry(taps, Quality(given.bits_per_second, given.delay, given.loss, given.queue,
                        given.only_with))


if __name__ == "__main__":
    main()
