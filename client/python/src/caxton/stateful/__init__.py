"""Stateful agents, which recover their state from events and checkpoints."""
