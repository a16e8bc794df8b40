"""Checks the laws of durable runs with generated programs. See README.md."""
