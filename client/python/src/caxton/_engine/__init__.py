"""Runs handlers so that every pass observes the same outcomes; see docs/internals/runs.md."""
