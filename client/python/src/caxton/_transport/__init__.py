"""Connections, leader discovery, sessions and batching. Their state lives on the I/O loop."""
