"""A web chat whose replies survive crashes. See docs/python/web-chat.md."""
