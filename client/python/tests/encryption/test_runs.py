import asyncio
import base64
from contextlib import ExitStack
from types import SimpleNamespace

import pytest

from caxton import (
    AesGcmCodec,
    AlreadyExists,
    App,
    Client,
    FinalFailure,
    PayloadError,
    RunFailed,
    UnreadablePayload,
)
from encryption.keys import keys


@pytest.fixture
def app_with(caxton_server):
    with ExitStack() as clients:

        def new(*ids, **options):
            options.setdefault("payload_codec", AesGcmCodec(keys(*ids)) if ids else None)
            return App(clients.enter_context(Client(**options)), declare_options=True)

        yield new


@pytest.mark.parametrize("text", ["small", "large" * 100], ids=["inline", "stored"])
async def test_repeats_are_recognized_after_a_rotation(app_with, tmp_path, text):
    for index, ids in enumerate((["1"], ["2", "1"], ["2"])):
        function = app_with(*ids, store=tmp_path, store_above=256).remote("f")
        handle = await function.submit(text, id="a")
        assert await handle.signal("go", text, id="s") == (index == 0)
    with pytest.raises(AlreadyExists):
        await function.submit(text + "!", id="a")
    with pytest.raises(AlreadyExists):
        await handle.signal("go", text + "!", id="s")


async def test_plaintext_stays_readable_and_ciphertext_needs_the_key(app_with):
    plain, keyed = app_with().client.documents, app_with("1").client.documents
    await plain.put("old", "a")
    await keyed.put("new", "a")
    assert (await keyed.get("old")).data == (await keyed.get("new")).data
    with pytest.raises(UnreadablePayload, match="has no keys"):
        await plain.get("new")


async def test_values_at_the_size_limits_survive_a_codec_that_expands_them(app_with):
    codec = SimpleNamespace(encode=lambda data, _: base64.b64encode(data), decode=base64.b64decode)
    app, largest = app_with(payload_codec=codec), "x" * ((1 << 20) - 2)

    @app.task(attempts=1)
    async def child(run, text: str) -> str:
        return await run.effect("pay", lambda _: text)

    @app.task
    async def parent(run) -> str:
        run.say(largest[:300_000])
        return await run.call("child", child, largest)

    async with app.worker():
        assert len(await (await parent.submit()).result(60)) == len(largest)


async def test_a_resume_finds_the_nested_failure(app_with):
    app, errors = app_with("1"), [FinalFailure("é" * 2000)]

    def pay(_):
        if errors:
            raise errors.pop()

    @app.task
    async def order(run):
        async def outer():
            await run.effect("pay", pay)

        await run.step("outer", outer)

    async with app.worker():
        handle = await order.submit()
        with pytest.raises(RunFailed, match="ééé"):
            await handle.result(60)
        with pytest.raises(UnreadablePayload, match="no key '1'"):
            await app_with("2").remote("order").handle(handle.id).result(60)
        await handle.resume()
        await handle.result(60)


@pytest.mark.parametrize("ids", [[], ["1"]])
async def test_a_document_that_looks_encrypted_is_rejected(app_with, ids):
    with pytest.raises(PayloadError, match="reserved"):
        await app_with(*ids).client.documents.put("a", b"caxton-encrypted::x")


@pytest.mark.long
async def test_a_missing_key_neither_repeats_a_held_call_nor_spoils_its_result(app_with, caplog):
    old, new, calls = app_with("1"), app_with("2", "1"), []
    await new.client.documents.put("receipt", "a")

    async def order(run) -> str:
        async def pay(_) -> str:
            calls.append(1)
            return str(await run.client.documents.get("receipt"))

        return await run.effect("pay", pay, hold_for="ops")

    old.task(order)
    handle = new.task(order).handle((await old.remote("order").submit()).id)
    async with old.worker():
        question = await handle.question(timeout=20)
        with pytest.raises(PayloadError, match="the note begins"):
            await handle.answer(question, "done", note="caxton-encrypted::x")
        await handle.answer(question, "done", note="paid")
        while "left to another worker" not in caplog.text:
            await asyncio.sleep(0.01)
    async with new.worker():
        assert (await handle.result(20), calls) == ("paid", [1])


async def test_a_stored_input_of_a_child_is_the_same_after_a_rotation(app_with, tmp_path, caplog):
    async def child(run, text: str) -> None:
        pass

    async def parent(run) -> None:
        await run.call("child", function, "large" * 100)
        await run.approve("go", "Go?", permits=1)

    for ids in (["1"], ["2", "1"]):
        app = app_with(*ids, store=tmp_path, store_above=256)
        function, handle = app.task(child), await app.task(parent).submit(id="a")
        async with app.worker():
            question = await handle.question(timeout=20)
            if "2" in ids:
                await handle.answer(question, True)
                await handle.result(20)
    assert "other arguments" not in caplog.text


@pytest.mark.long
@pytest.mark.parametrize("kind", ["step", "effect"])
async def test_a_missing_key_repeats_a_call_only_while_attempts_last(app_with, kind):
    old, calls = app_with("1"), []
    await app_with("2").client.documents.put("receipt", "a")

    @old.task(attempts=2)
    async def order(run) -> None:
        async def pay(*_) -> None:
            calls.append(1)
            await run.client.documents.get("receipt")

        await getattr(run, kind)("pay", pay)

    async with old.worker():
        with pytest.raises(RunFailed, match="no key '2'"):
            await (await order.submit()).result(30)
    assert len(calls) == 2
