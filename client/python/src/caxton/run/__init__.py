"""The durable operations that a handler uses."""
