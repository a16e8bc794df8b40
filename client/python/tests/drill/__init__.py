"""Repairs orders after an outage, a bad deployment and a restore. See __main__.py."""
