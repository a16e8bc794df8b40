"""Takes tasks from queues and keeps their leases."""
