"""A cluster of real server processes that tests can kill."""

import os
import socket
import subprocess
from contextlib import ExitStack
from http.client import HTTPException

from waiting import until

from caxton.testing._http import post

# Longer timeouts than the defaults avoid needless elections on a busy machine.
OPTIONS = [
    "--exit-with-stdin",
    "--disk-free-bytes-min=0",
    "--election-timeout-min-millis=800",
    "--election-timeout-max-millis=1600",
]
# With its own JVM options, a server starts without first training a JVM cache.
JVM_OPTIONS = "-Xmx384m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"


class Node:
    def __init__(self, name, folder, reserve_address):
        self.name = name
        self.data = folder / name
        self.log = folder / f"{name}.log"
        self.address, self.raft_address, self.admin_address = (reserve_address() for _ in range(3))
        self.process = None

    def start(self, options):
        command = [
            os.environ["CAXTON_COMMAND"],
            "server",
            f"--node-id={self.name}",
            f"--data-dir={self.data}",
            f"--client-address={self.address}",
            f"--raft-address={self.raft_address}",
            f"--admin-address={self.admin_address}",
            *([] if self.data.exists() else ["--bootstrap"]),
            *options,
        ]
        environment = {"CAXTON_SERVER_OPTS": JVM_OPTIONS, **os.environ}
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(
                command, stdin=subprocess.PIPE, stdout=log, stderr=log, env=environment
            )

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.communicate()
            self.process = None

    def role(self):
        """Returns the node's role, or None while it is not ready."""
        assert self.process.poll() is None, self.log.read_text()
        try:
            status = post(self.admin_address, "cluster/get-node", {}, timeout=10)
        except OSError, HTTPException, RuntimeError:
            return None
        return status["role"] if status["ready"] else None


class Cluster:
    def __init__(self, folder, size=3, options=()):
        self._cleanup = ExitStack()
        self.nodes = [Node(f"n{i + 1}", folder, self._reserve_address) for i in range(size)]
        self.addresses = [node.address for node in self.nodes]
        self.fleet = "default"
        peers = ",".join(f"{n.name}={n.address}/{n.raft_address}" for n in self.nodes)
        self._options = [f"--peers={peers}", *OPTIONS, *options]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for node in self.nodes:
            node.kill()
        self._cleanup.close()

    def _reserve_address(self):
        """Keeps a port bound, so that Linux gives it to no other process while its node is down."""
        holder = self._cleanup.enter_context(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        port = holder.getsockname()[1]
        if os.uname().sysname != "Linux":
            holder.close()
        return f"127.0.0.1:{port}"

    def start(self):
        """Starts the nodes that are not running, and waits until all are ready."""
        for node in self.nodes:
            if not node.process:
                node.start(self._options)
        for node in self.nodes:
            until(node.role, f"{node.name} to be ready (see {node.log})", timeout=300)
        self.leader()

    def leader(self):
        def leaders():
            return [n for n in self.nodes if n.process and n.role() == "NODE_ROLE_LEADER"]

        return until(leaders, "a leader")[0]

    def kill_leader(self):
        leader = self.leader()
        leader.kill()
        return leader

    def http(self, path, **fields):
        return post(self.leader().admin_address, path, {"fleet": self.fleet, **fields})
