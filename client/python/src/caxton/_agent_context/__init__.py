"""Records the changes that the calls of an agent make to a shared context object."""
