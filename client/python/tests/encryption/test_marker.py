"""Uses every feature with a marker in its values, and then searches the server's files for it."""

import os
import re
import subprocess
import sys
import time
from contextlib import contextmanager
from pathlib import Path

import pytest
import test_java_agents
from cluster import Cluster

from caxton import App, Client, FinalFailure, KeyedAgent, RunFailed
from caxton.testing import TestServer
from caxton.testing._http import post
from encryption.keys import keys

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]

MARKER = "Zq7marker"
# The prompts, tool arguments and results in the adapters' guides.
CONTENT = r"never came|Paid|Refunded|\border\b"
VARIABLE = "CAXTON_ENCRYPTION_KEY_FILE"
HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[3]


@pytest.fixture(scope="module")
def own_server(tmp_path_factory):
    folder = tmp_path_factory.mktemp("server")
    # A server in test mode keeps its log in memory.
    with Cluster(folder, size=1) as cluster:
        cluster.start()
        yield cluster.nodes[0], folder


@pytest.fixture
def use_keys(tmp_path, monkeypatch):
    """Sets the keys of the clients and processes that start next."""

    def use(*ids, wrong=False, stray=()):
        file = tmp_path / f"keys-{'-'.join(ids)}-{wrong}-{len(stray)}"
        file.write_text(keys(*ids, wrong=wrong) + keys(*stray, wrong=True))
        monkeypatch.setenv(VARIABLE, str(file) if ids else "")

    return use


@pytest.fixture(autouse=True)
def server(own_server, use_keys, tmp_path, monkeypatch):
    shared, folder = own_server
    monkeypatch.setenv("CAXTON_ADDRESSES", shared.address)
    monkeypatch.setenv("CAXTON_FLEET", fleet := tmp_path.name)
    use_keys("1")
    yield TestServer(shared.address, shared.admin_address, fleet)
    assert files_with(folder, fleet), "the search must find what is not encrypted"
    for text in (MARKER, MARKER.upper(), "é" * 8):
        assert not files_with(folder, text) + files_with(tmp_path / "objects", text)


def files_with(folder, text):
    return [f for f in folder.rglob("*") if f.is_file() and text.encode() in f.read_bytes()]


def cli(*arguments):
    command = [os.environ["CAXTON_COMMAND"], *arguments]
    return subprocess.run(
        command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ).stdout


def java(source):
    program = f"{cli('--print-java-home').strip()}/bin/java"
    return [
        program,
        "-Xmx256m",
        "-XX:TieredStopAtLevel=1",
        "-cp",
        f"{ROOT}/target/caxton/lib/*",
        source,
    ]


def node(*arguments):
    subprocess.run([ROOT / "bin/lib/typescript.sh", "build"], check=True)
    return ["node", *arguments]


WORKERS = {
    "python": lambda: [sys.executable, HERE / "worker.py"],
    "typescript": lambda: node(ROOT / "client/typescript/build/encrypted-worker.js"),
    "java": lambda: java(HERE / "EncryptedWorker.java"),
}


@pytest.mark.parametrize("sdk", WORKERS)
def test_a_run_outlasts_workers_with_bad_keys(sdk, server, use_keys, tmp_path):
    log, command = tmp_path / "log", WORKERS[sdk]()

    @contextmanager
    def worker(*ids, **options):
        use_keys(*ids, **options)
        with (
            log.open("a") as out,
            subprocess.Popen(command, stdin=subprocess.PIPE, stdout=out, stderr=out) as process,
        ):
            try:
                yield
            finally:
                if sdk != "java":
                    process.terminate()

    def logged(text, times=1):
        deadline = time.monotonic() + 90
        while log.read_text().count(text) < times:
            assert time.monotonic() < deadline, log.read_text()
            time.sleep(0.05)

    def explained():
        return "cannot decrypt" in str(server.http("tasks/explain", task_id=id)["remarks"])

    def await_explanation():
        deadline = time.monotonic() + 30
        while not explained():
            assert time.monotonic() < deadline, log.read_text()
            time.sleep(0.05)

    old, new = App(Client()), App(Client())

    @old.task
    def upper(run, text: str) -> str:
        return text.upper()

    @KeyedAgent(new, "texts", {"value": ""}).method
    def append(run, state, more: str) -> str: ...

    with old.client, new.client, old.worker():
        id = old.remote("everything", attempts=1).submit_sync(MARKER).id
        with worker():
            logged("this client has no keys")
            await_explanation()
        with worker("1", wrong=True):
            logged("the key '1' is wrong")
        with worker("1"):
            handle = old.remote("everything").handle(id)
            question = handle.question_sync(timeout=90)
            assert question.text == MARKER
            assert not server.http("tasks/get", task_id=id)["task"].get("undecryptable")
            handle.answer_sync(question, MARKER, note=MARKER)
            use_keys("2", wrong=True)
            with Client() as stray:
                App(stray).remote("everything").handle(id).signal_sync("go", MARKER)
            # First the running handler meets the signal, and then a replay does.
            logged("has no key '2'", 2)
            await_explanation()
        with worker("2", "1", stray=["2"]):
            handle = new.remote("everything").handle(id)
            assert handle.result_sync(90) == MARKER.upper() + 2 * MARKER
            assert [append.call_sync("a", MARKER) for _ in range(2)] == [MARKER, 2 * MARKER]
        assert "".join(each.text for each in handle.follow_sync()) == 2 * MARKER
    assert log.read_text().splitlines().count("paid") == 1
    assert not server.http("tasks/get", task_id=id)["task"].get("failures")


def test_messages_events_checkpoints_and_objects(server, tmp_path):
    (store := tmp_path / "objects").mkdir()
    test_java_agents.test_python_and_java_continue_each_others_agents(server, store)
    listed = str(post(server.admin_address, "references/list", {}))
    assert any(file.name in listed for file in store.iterdir())


def test_the_command_line(use_keys):
    app, value = App(Client()), f'"{MARKER}"'

    @app.task
    def broken(run, text: str):
        run.say(run.step("long", lambda: text * 100))
        raise FinalFailure(run.ask("ask", text))

    with app.client, app.worker():
        cli("task", "submit", "--queue=broken", "--id=a", f"--payload={value}")
        cli("question", "answer", broken.handle("a").question_sync(timeout=30).id, MARKER)
        with pytest.raises(RunFailed, match=MARKER):
            broken.handle("a").result_sync(30)
        app.client.documents.put_sync("a", MARKER)
        app.client.schedules.put_sync("a", broken, MARKER, every=3600)
    for command in (
        "task get",
        "task explain",
        "task follow",
        "run show",
        "document get",
        "schedule get",
    ):
        use_keys("1")
        assert MARKER in cli(*command.split(), "a"), command
        use_keys()
        shown = cli(*command.split(), "a")
        assert re.search(r"\(encrypted\)|it is encrypted", shown), shown
        assert not re.search("caxton-encrypted|\tat ", shown), shown


def example(page, language):
    return re.search(f"```{language}\n(.*?)```", (ROOT / "docs" / page).read_text(), re.DOTALL)[1]


@pytest.mark.parametrize("page", ["langgraph", "pydantic-ai", "openai-agents"])
def test_adapters(page):
    code = re.sub(CONTENT, MARKER, example(f"frameworks/{page}.md", "python"))
    assert MARKER in subprocess.check_output([sys.executable, "-c", code], text=True)


def test_the_vercel_adapter():
    code = re.sub(CONTENT, MARKER, example("frameworks/vercel-ai.md", "ts"))
    assert MARKER in code
    subprocess.run(
        node("--input-type=module", "-e", code), cwd=ROOT / "client/typescript", check=True
    )


@pytest.mark.parametrize("language", ["python", "ts", "java"])
def test_the_guide(language, tmp_path):
    page = "how-to/encrypt-payloads.md"
    subprocess.run(["sh", "-ec", example(page, "sh")], cwd=tmp_path, check=True)
    code = (
        example(page, language)
        .replace("Ada", MARKER)
        .replace("caxton.keys", f"{tmp_path}/caxton.keys")
    )
    (source := tmp_path / "Example.java").write_text(code)
    command = {
        "python": lambda: [sys.executable, "-c", code],
        "ts": lambda: node("--input-type=module", "-e", code),
        "java": lambda: java(source),
    }[language]()
    env = os.environ | {VARIABLE: ""}
    assert MARKER in subprocess.check_output(
        command, cwd=ROOT / "client/typescript", env=env, text=True
    )
