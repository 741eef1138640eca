"""Builds a cluster whose clients sit behind a narrow link and a long line. This needs root."""
import copy
import subprocess
import sys
import tempfile
from typing import Any

from measures import output_of
from network import HostCluster
from slow_line import Quality, SlowLine
from slow_lines import MBIT, HomeCluster
from systems import COPIES, NODES, Ours

LINK_BITS = 100 * MBIT
TRIP_SECONDS = 0.1
SENDER = """import socket, sys
server = socket.create_server((sys.argv[1], 0))
server.settimeout(30)
print(server.getsockname()[1], flush=True)
server.accept()[0].sendall(bytes(int(sys.argv[2])))
"""
RECEIVER = """import socket, sys, time
begun = time.perf_counter()
client = socket.socket()
client.connect((sys.argv[1].encode(), int(sys.argv[2])))
while client.recv(1 << 16): pass
print(time.perf_counter() - begun)
"""


class FarCluster(HomeCluster):
    """The clients run on the hosts "near", "narrow" and "far"."""

    def __init__(self, context: Any, heads: int) -> None:
        context = copy.copy(context)  # a folder has room for only one HostCluster
        context.directory = tempfile.mkdtemp(dir=context.directory)
        nodes = [f"storage-{i + 1}" for i in range(NODES)]
        HostCluster.__init__(self, context, heads=heads, clients=("near", "narrow", *nodes),
                             settings=f"replicas = {COPIES}\n")
        self.network.limit("narrow", f"{LINK_BITS}bit")
        context.at_end(SlowLine(self.network, "far", Quality(1000 * MBIT, TRIP_SECONDS / 2)).end)
        self.node_keys = self.keys_of_nodes(NODES)
        for node in nodes:
            self.launch_storage(node)
        self.wait_nodes("up", NODES)
        self.fix_neighbours([*self.names, *nodes])

    def fix_neighbours(self, hosts: list[str]) -> None:
        """Tells the far client the hardware addresses. ARP would add a round trip."""
        inside = self.network.inside
        for host in hosts:
            for asker, asked in (("far", host), (host, "far")):
                hardware = output_of(*inside(asked), "cat", "/sys/class/net/eth0/address").strip()
                output_of(*inside(asker), "ip", "neigh", "replace", self.network.addresses[asked],
                          "lladdr", hardware, "nud", "permanent", "dev", "eth0")

    def client(self, host: str) -> Ours:
        system = Ours(self.context, len(self.names), self)
        system.inside = self.network.inside(host)
        return system

    def bare_tcp_seconds(self, size: int) -> float:
        """Sends bytes over the narrow link through one plain connection."""
        inside, address = self.network.inside, self.network.addresses["near"]
        with subprocess.Popen([*inside("near"), sys.executable, "-c", SENDER, address, str(size)],
                              stdout=subprocess.PIPE) as sender:
            assert sender.stdout
            return float(output_of(*inside("narrow"), sys.executable, "-c", RECEIVER, address,
                                   int(sender.stdout.readline())))
