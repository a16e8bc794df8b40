from dataclasses import dataclass
from datetime import timedelta

import pytest

from caxton import Client, DocumentBatch, InvalidArgument, PayloadError, RevisionMismatch


@dataclass
class Note:
    text: str


@pytest.fixture
def documents(caxton_server):
    with Client() as client:
        yield client.documents


def test_values_are_json_or_raw_bytes(documents):
    revision = documents.put_sync("notes/é", Note("hi"))
    note = documents.get_sync("notes/é")
    assert (note.data, note.revision, note.expires) == (b'{"text":"hi"}', revision, None)
    assert note.decode(Note) == Note("hi")
    for value in (None, "", 0, [1]):
        documents.put_sync("json", value)
        assert documents.get_sync("json").value == value
    for data in (b"", b"\xff"):
        documents.put_sync("raw", data)
        assert documents.get_sync("raw").data == data
    with pytest.raises(PayloadError, match="document 'raw'"):
        documents.get_sync("raw").decode(Note)
    assert [documents.delete_sync("raw"), documents.delete_sync("raw")] == [True, False]


async def test_a_failed_condition_changes_nothing(documents):
    revision = await documents.put("a", 1, if_revision=0)
    with pytest.raises(RevisionMismatch):
        await documents.write(DocumentBatch().put("b", 2).if_absent("a"))
    with pytest.raises(RevisionMismatch):
        await documents.delete("a", if_revision=revision + 1)
    assert list(await documents.get_many(["a", "b"])) == ["a"]
    await documents.write(DocumentBatch().put("b", 2).delete("a").if_revision("a", revision))
    assert [(one.key, one.value) async for one in documents.scan()] == [("b", 2)]


def test_reads_and_deletes_span_many_calls(documents):
    keys = [f"k/{number:04}" for number in range(2100)]
    for first in range(0, len(keys), 700):
        batch = DocumentBatch()
        for key in keys[first : first + 700]:
            batch.put(key, bytes(1200))
        documents.write_sync(batch)
    assert list(documents.get_many_sync(["absent", *keys])) == keys
    assert [one.key for one in documents.scan_sync("k/", limit=1500)] == keys[:1500]
    found = documents.keys_sync(start=keys[3], end=keys[8], descending=True, page_size=2)
    assert list(found) == keys[7:2:-1]
    assert documents.delete_prefix_sync("k/") == len(keys)


def test_documents_expire(documents, caxton_server):
    documents.put_sync("cache", 1, ttl=timedelta(minutes=5))
    cache = documents.get_sync("cache")
    assert cache.expires - cache.updated == timedelta(minutes=5)
    caxton_server.advance(301)
    assert documents.get_sync("cache") is None


def test_mistakes_are_rejected(documents):
    with pytest.raises(InvalidArgument, match="prefix"):
        documents.delete_prefix_sync("")
    with pytest.raises(ValueError, match="ttl"):
        documents.put_sync("a", 1, ttl=0)
    with pytest.raises(TypeError, match="list of keys"):
        documents.get_many_sync("abc")
    with pytest.raises(PayloadError, match=r"document 'a' has 2000000 bytes.*store="):
        documents.put_sync("a", bytes(2_000_000))
