"""Test durable functions against a real, disposable server whose clock can be advanced."""

from caxton.testing.server import TestServer

__all__ = ["TestServer"]
