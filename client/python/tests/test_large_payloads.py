import pytest

from caxton import App, Client, KeyedAgent

LARGE = "é" * 600_000


async def test_every_value_of_a_keyed_call_can_be_large(caxton_server, tmp_path):
    app = App()
    texts = KeyedAgent(app, "texts", "")

    @texts.method
    async def append(run, state, text: str) -> str:
        state.value += await run.step("upper", text.upper) + await run.signal("more")
        return state.value

    async with caxton_server.serve(app, client=Client(store=tmp_path)):
        handle = await append.submit("a", LARGE)
        await handle.signal("more", LARGE)
        assert await handle.result() == await texts.state("a") == LARGE.upper() + LARGE


def test_objects_are_verified(caxton_server, tmp_path):
    with Client(store=tmp_path) as client, Client() as without_store:
        client.documents.put_sync("a", LARGE)
        with pytest.raises(OSError, match="without an object store"):
            without_store.documents.get_sync("a")
        (file,) = tmp_path.iterdir()
        set_aside = file.rename(f"{file}.unused")
        assert client.documents.get_sync("a").value == LARGE
        set_aside.write_bytes(b"other")
        with pytest.raises(OSError, match="altered"):
            client.documents.get_sync("a")
        set_aside.unlink()
        with pytest.raises(OSError, match="missing"):
            client.documents.get_sync("a")


def test_data_that_looks_like_a_reference_is_preserved(caxton_server, tmp_path):
    data = b"caxton-ref:" + b"0" * 64 + b":1:text/plain"
    with Client(store=tmp_path) as client:
        client.documents.put_sync("a", data)
        assert client.documents.get_sync("a").data == data
