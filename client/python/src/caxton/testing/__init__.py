"""Test durable functions against a real, disposable server whose clock can be advanced."""

from caxton.testing.replay import check_replay, check_replay_async
from caxton.testing.server import TestServer

__all__ = ["TestServer", "check_replay", "check_replay_async"]
