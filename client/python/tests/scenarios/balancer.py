"""A round-robin TCP load balancer without health checks."""

import itertools
import socket
import socketserver
import threading
from contextlib import contextmanager, suppress


@contextmanager
def balancer(addresses):
    """Yields its address. It replaces the nodes' addresses in responses with a closed port."""
    turns = itertools.cycle(addresses)

    def copy(source, target):
        with suppress(OSError):
            while data := source.recv(1 << 16):
                for address in addresses:
                    data = data.replace(address.encode(), b"127.0.0.1:%d" % closed.getsockname()[1])
                target.sendall(data)
        with suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)

    def serve(client, *_):
        with suppress(OSError), socket.create_connection(tuple(next(turns).split(":"))) as node:
            threading.Thread(target=copy, args=(client, node), daemon=True).start()
            copy(node, client)

    with (
        socket.socket() as closed,
        socketserver.ThreadingTCPServer(("127.0.0.1", 0), serve) as server,
    ):
        closed.bind(("127.0.0.1", 0))
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"127.0.0.1:{server.server_address[1]}"
        finally:
            server.shutdown()
