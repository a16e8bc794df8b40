"""A LangGraph store that keeps each item in a document."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from typing import Any, NamedTuple
from urllib.parse import unquote

from langgraph.checkpoint.serde.base import SerializerProtocol
from langgraph.checkpoint.serde.jsonplus import JsonPlusSerializer
from langgraph.store.base import (
    BaseStore,
    GetOp,
    Item,
    ListNamespacesOp,
    Op,
    PutOp,
    Result,
    SearchItem,
    SearchOp,
    TTLConfig,
    validate_op_namespace,
)

from caxton._runtime import run_sync
from caxton._time import from_wall, to_wall
from caxton.client import Client
from caxton.documents import Attempt, Document, DocumentBatch, Documents
from caxton.errors import RevisionMismatch
from caxton.langgraph._filters import has_fields, has_labels
from caxton.langgraph._layout import path
from caxton.langgraph._records import BATCH_BYTES, BATCH_KEYS, TTL_SECONDS_MAX, pack, unpack
from caxton.run.run import current_run


class _Row(NamedTuple):
    """A stored item. A revision or time of 0 stands for that of the document itself."""

    namespace: tuple[str, ...]
    key: str
    value: tuple[str, bytes]
    ttl_seconds: float | None
    # The revision that created the namespace or the item, and its position in that batch.
    namespace_rank: tuple[int, int]
    rank: tuple[int, int]
    updated_millis: int = 0

    @staticmethod
    def of(document: Document) -> _Row:
        row, now = _Row(*unpack(document.data)), to_wall(document.updated)
        return row._replace(
            namespace=tuple(row.namespace),
            namespace_rank=(row.namespace_rank[0] or document.revision, row.namespace_rank[1]),
            rank=(row.rank[0] or document.revision, row.rank[1]),
            updated_millis=row.updated_millis or now,
        )


class CaxtonStore(BaseStore):
    """Memory across threads. Stores with the same `name` in one fleet share their items.

    Inside a run, writes carry the run's fencing token. As in LangGraph, a TTL is in minutes.
    """

    supports_ttl = True

    def __init__(
        self,
        client: Client | None = None,
        *,
        name: str = "default",
        ttl: TTLConfig | None = None,
        serde: SerializerProtocol | None = None,
    ) -> None:
        if not isinstance(client, Client | None):
            raise TypeError("CaxtonStore takes a Client, as in CaxtonStore(Client('HOST:PORT'))")
        if ttl is not None:
            if not isinstance(ttl, dict) or ttl.keys() - TTLConfig.__annotations__.keys():
                raise TypeError(f"ttl is {ttl!r}, but must be like {{'default_ttl': MINUTES}}")
            _seconds(ttl.get("default_ttl"))
        self.ttl_config = ttl
        self._client, self._default_client = client, client or Client()
        self._root = path("langgraph-store", name)
        self._serde = serde or JsonPlusSerializer()

    def batch(self, ops: Iterable[Op]) -> list[Result]:
        return run_sync(self.abatch(ops))

    async def abatch(self, ops: Iterable[Op]) -> list[Result]:
        """Reads see the state before the batch, and the last put of an item wins."""
        ops = [*map(_checked, ops)]
        run = current_run()
        client = self._client or (run.client if run else self._default_client)
        changes = self._changes([op for op in ops if isinstance(op, PutOp)])
        if changes and run and run.client.fleet != client.fleet:
            raise ValueError(
                f"a run of fleet {run.client.fleet!r} cannot fence writes to a store in fleet "
                f"{client.fleet!r}. Give the store the app's client"
            )
        documents = client.documents
        found = await documents.get_many(self._key(op) for op in ops if isinstance(op, GetOp))
        results: list[Result] = []
        used: list[Document] = []
        for op in ops:
            if isinstance(op, GetOp) and (document := found.get(self._key(op))):
                results.append(Item(**self._fields(_Row.of(document))))
                used += [document] if op.refresh_ttl else []
            elif isinstance(op, SearchOp):
                page = await self._search(documents, op)
                results.append([SearchItem(**self._fields(_Row.of(each))) for each in page])
                used += page if op.refresh_ttl else []
            elif isinstance(op, ListNamespacesOp):
                results.append(await self._namespaces(documents, op))
            else:
                results.append(None)
        await _refresh(documents, used)
        for keys in _batches(changes):
            await self._write(documents, {key: changes[key] for key in keys}, run)
        return results

    def _changes(self, puts: list[PutOp]) -> dict[str, _Row | None]:
        changes: dict[str, _Row | None] = {}
        namespaces: dict[tuple[str, ...], int] = {}
        for position, (key, op) in enumerate({self._key(op): op for op in puts}.items()):
            first = namespaces.setdefault(tuple(op.namespace), position)
            changes[key] = None
            if op.value is not None:
                value, ttl = self._serde.dumps_typed(dict(op.value)), _seconds(op.ttl)
                changes[key] = _Row((*op.namespace,), op.key, value, ttl, (0, first), (0, position))
        return changes

    async def _write(
        self, documents: Documents, changes: dict[str, _Row | None], run: Attempt | None
    ) -> None:
        # Only an item's position depends on these reads, so a put needs no retry.
        found = await documents.get_many(key for key, row in changes.items() if row)
        old = {key: _Row.of(document) for key, document in found.items()}
        ranks = {row.namespace: row.namespace_rank for row in old.values()}
        batch = DocumentBatch()
        for key, row in changes.items():
            if row is None:
                batch.delete(key)
                continue
            if row.namespace not in ranks:
                ranks[row.namespace] = row.namespace_rank
                async for sibling in documents.scan(self._root + path(*row.namespace, ""), limit=1):
                    ranks[row.namespace] = _Row.of(sibling).namespace_rank
            placed = row._replace(namespace_rank=ranks[row.namespace], rank=old.get(key, row).rank)
            batch.put(key, pack([*placed]), ttl=row.ttl_seconds)
        await documents.write(batch, fenced_by=run)

    async def _search(self, documents: Documents, op: SearchOp) -> list[Document]:
        scan = documents.scan(self._root + path(*op.namespace_prefix))
        rows = [(_Row.of(document), document) async for document in scan]
        rows.sort(key=lambda each: (each[0].namespace_rank, each[0].rank))
        matches = [
            document
            for row, document in rows
            if not op.filter or has_fields(self._fields(row)["value"], op.filter)
        ]
        return matches[op.offset : op.offset + op.limit]

    async def _namespaces(
        self, documents: Documents, op: ListNamespacesOp
    ) -> list[tuple[str, ...]]:
        conditions = op.match_conditions or ()
        labels = [*next((c.path for c in conditions if c.match_type == "prefix"), ()), "*"]
        keys = documents.keys(self._root + path(*labels[: labels.index("*")]))
        namespaces = set()
        for prefix in {key.rsplit("/", 2)[0] + "/" async for key in keys}:
            parts = prefix.removeprefix(self._root)
            if "%%" in parts:  # Only an item has the text of a hashed label.
                async for document in documents.scan(prefix, limit=1):
                    namespaces.add(_Row.of(document).namespace)
            else:
                namespaces.add(tuple(map(unquote, parts.split("/")[:-2])))
        matches = (each for each in namespaces if all(has_labels(each, c) for c in conditions))
        return sorted({each[: op.max_depth] for each in matches})[op.offset : op.offset + op.limit]

    def _key(self, op: GetOp | PutOp) -> str:
        # No label is empty, so the empty part separates items from longer namespaces.
        return self._root + path(*op.namespace, "", op.key)

    def _fields(self, row: _Row) -> dict[str, Any]:
        return {
            "namespace": row.namespace,
            "key": row.key,
            "value": self._serde.loads_typed((row.value[0], row.value[1])),
            "created_at": from_wall(row.updated_millis),
            "updated_at": from_wall(row.updated_millis),
        }


async def _refresh(documents: Documents, used: list[Document]) -> None:
    expiring = {document.key: document for document in used if document.expires}
    rows = {key: _Row.of(document) for key, document in expiring.items()}
    for keys in _batches(rows):
        batch = DocumentBatch()
        for key in keys:
            batch.put(key, pack([*rows[key]]), ttl=rows[key].ttl_seconds)
            batch.if_revision(key, expiring[key].revision)
        with suppress(RevisionMismatch):
            await documents.write(batch)
            continue
        # An item that has changed has a new expiry already, but the others still need one.
        now = (await documents.get_many(keys)).values()
        await _refresh(documents, [d for d in now if d.revision == expiring[d.key].revision])


def _batches(rows: Mapping[str, _Row | None]) -> Iterator[list[str]]:
    keys: list[str] = []
    total = 0
    for key, row in rows.items():
        size = len(key.encode()) + (len(pack([*row])) + 64 if row else 0)
        if len(keys) == BATCH_KEYS or (keys and total + size > BATCH_BYTES):
            yield keys
            keys, total = [], 0
        keys.append(key)
        total += size
    if keys:
        yield keys


def _checked(op: Op) -> Op:
    if not isinstance(op, Op):
        raise ValueError(f"{op!r} is not an operation of a store")
    validate_op_namespace(op)
    if isinstance(op, SearchOp) and op.query:
        raise NotImplementedError(
            "CaxtonStore does not support semantic search. Search with filter= instead of query=, "
            "or use a store that has a vector index"
        )
    return op


def _seconds(minutes: float | None) -> float | None:
    if minutes is None:
        return None
    if not isinstance(minutes, int | float) or not 0 < minutes * 60 <= TTL_SECONDS_MAX:
        raise ValueError(f"ttl is {minutes!r}, but must be a number of minutes up to ten years")
    return minutes * 60
