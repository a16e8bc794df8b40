"""A web chat whose replies survive crashes. See docs/how-to/web-chat.md."""
