"""Ordered messages between agents."""
