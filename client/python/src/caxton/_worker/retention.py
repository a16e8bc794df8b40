"""Sets the default retention of a served queue."""

from caxton._log import log
from caxton._protocol import pb
from caxton.client import Client
from caxton.errors import CaxtonError, NotFound, RevisionMismatch

_RETENTION_MILLIS = 7 * 86_400_000
_SETTINGS = (
    "retry",
    "lease_millis",
    "tasks_max",
    "running_max",
    "running_max_per_key",
    "rate_tasks",
    "rate_period_millis",
    "dead_retention_millis",
    "dead_tasks_max",
    "criticality",
)


async def set_retention(client: Client, name: str) -> None:
    try:
        await _configure(client, name)
    except CaxtonError as error:
        log.warning("could not set the retention of queue %s: %s", name, error)


async def _configure(client: Client, name: str, tries: int = 5) -> None:
    """Keeps finished runs and their input for a week, unless the queue has its own setting."""
    try:
        queue = (await client._transport.call("GetQueue", pb.GetQueueRequest(name=name))).queue
    except NotFound:
        queue = pb.Queue()
    if queue.retention_millis or queue.retention_tasks:
        return
    kept = {field.name: value for field, value in queue.ListFields() if field.name in _SETTINGS}
    settings = pb.Queue(name=name, retention_millis=_RETENTION_MILLIS, keep_payload=True, **kept)
    try:
        await client._transport.call(
            "PutQueue", pb.PutQueueRequest(queue=settings, expected_revision=queue.revision)
        )
    except RevisionMismatch:
        if tries == 1:
            raise
        await _configure(client, name, tries - 1)
