import os
import shutil
import subprocess
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest

from caxton import App, Client, KeyedAgent, Mailbox, RunFailed, StatefulAgent

pytestmark = pytest.mark.long

KEY = "é@example.com"


@dataclass
class Text:
    value: str = ""


@contextmanager
def java_worker(server, store):
    caxton = Path(shutil.which(os.environ["CAXTON_COMMAND"])).resolve()
    jdk = subprocess.check_output([caxton, "--print-java-home"], text=True).strip()
    libraries = f"{caxton.parents[1]}/target/caxton/lib/*"
    source = Path(__file__).with_name("JavaAgents.java")
    command = [f"{jdk}/bin/java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-cp", libraries, source]
    with subprocess.Popen([*command, server.address, server.fleet, store], stdin=subprocess.PIPE):
        yield


def test_python_and_java_continue_each_others_agents(caxton_server, tmp_path):
    client = Client(store=tmp_path, store_above=256)
    app, cyclic = App(client), App(client)
    log = StatefulAgent(app, "log", Text(), lambda old, more: Text(old.value + more))

    @KeyedAgent(app, "texts", Text()).method
    def append(run, state, more: str) -> Text:
        state.value.value += more
        return state.value

    @log.on_message
    def record(run, turn, more: str):
        turn.emit(more)
        turn.reply(turn.state)
        if not turn.state.value:
            turn.checkpoint()

    @KeyedAgent(cyclic, "python", Text()).method
    def enter(run, state):
        run.call("relay", app.remote("relay"), state.key)

    expected = Text()

    def extend_both():
        for more in ("é" * 600_000, "short"):
            mailbox.send_sync("log", more)
            assert mailbox.receive_sync(90).decode(Text) == expected
            expected.value += more
            assert append.call_sync(KEY, more) == expected

    with client, Mailbox(client) as mailbox:
        with app.worker():
            extend_both()
        with java_worker(caxton_server, tmp_path), cyclic.worker():
            extend_both()
            with pytest.raises(RunFailed, match="would deadlock"):
                enter.call_sync(KEY)
        with app.worker():
            extend_both()
