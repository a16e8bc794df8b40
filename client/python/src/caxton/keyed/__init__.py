"""Keyed agents, which have one state for each user, conversation or other key."""
