import json
import re
import shutil
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path

import pytest

from caxton import App, Client
from web_chat.browser import open_page

pytestmark = [
    pytest.mark.long,
    pytest.mark.timeout(600),
    pytest.mark.skipif(not shutil.which("chromium"), reason="needs Chromium"),
]
EXAMPLES = Path(__file__).resolve().parents[2] / "examples"
BUBBLES = "[...document.querySelectorAll('#log p')].map(bubble => bubble.textContent)"
READY = "document.getElementById('send')?.disabled === false"
FOUND, MORE = "I found order A7 and can refund it. ", " Is there anything else that I can do?"


@pytest.fixture
def start():
    def start(module, *arguments):
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "bufsize": 0}
        command = [sys.executable, "-um", module, *arguments]
        process = cleanup.enter_context(subprocess.Popen(command, cwd=EXAMPLES, **pipes))
        cleanup.callback(process.kill)
        return process

    with ExitStack() as cleanup:
        yield start


@pytest.fixture
def page(tmp_path):
    with open_page(tmp_path) as page:
        yield page


def url_of(server):
    return re.search(r"http://\S+", server.stdout.readline().decode())[0]


def send(page, text):
    page.wait_for(f"{READY} && !document.getElementById('text').readOnly")
    page.evaluate(f"document.getElementById('text').value = {json.dumps(text)}")
    page.click("send")


def put(page, path, **fields):
    request = json.dumps({"method": "PUT", "body": json.dumps(fields)})
    return page.evaluate(f"fetch('{path}', {request}).then(response => response.status)")


def refunds(*workers):
    for worker in workers:
        worker.kill()
    return sum(worker.stdout.read().count(b"Refunding") for worker in workers)


def test_a_reply_survives_a_reload_and_the_death_of_each_process(cluster, start, page):
    def expect(reply):
        page.wait_for(BUBBLES, ["refund A7", reply])

    first, server = start("web_chat.gated_worker"), start("chat.server", "--port=0")
    page.load(url := url_of(server))
    send(page, "refund A7")
    first.stdin.write(b"...")
    expect("I found order ")
    assert put(page, "turns/0", text="refund A7") == 204

    page.load(url)
    expect("I found order ")
    first.stdin.write(b"......UU")
    page.wait_for("document.getElementById('question').textContent", "Refund order A7?")
    page.load(url)
    page.click("approve")
    expect(f"{FOUND}ORDER A7 ")

    first.kill()
    second = start("web_chat.gated_worker")
    second.stdin.write(b"...")
    expect(f"{FOUND}Order A7 is ")

    cluster.kill_leader()
    second.stdin.write(b".")
    expect(f"{FOUND}Order A7 is refunded. ")

    server.kill()
    page.wait_for("document.getElementById('status').textContent", "Reconnecting…")
    start("chat.server", f"--port={url.rpartition(':')[2]}")
    second.stdin.write(b".")
    expect(f"{FOUND}Order A7 is refunded. Is ")

    second.stdin.close()
    page.wait_for(READY)
    assert page.evaluate(BUBBLES) == ["refund A7", f"{FOUND}Order A7 is refunded.{MORE}"]
    assert refunds(first, second) == 1


def test_a_conversation_is_kept_for_its_own_browser(cluster, start, page):
    worker, markup = start("chat.agent"), "<b>é😀</b> &amp;"
    page.load(url := url_of(start("chat.server", "--port=0")))
    send(page, "refund A7")
    page.wait_for("document.getElementById('approval').hidden", False)
    assert put(page, "turns/0/answer", question="another", approved=True) == 409
    assert put(page, "turns/1", text="too early") == 409
    page.click("reject")
    send(page, "refund A7")
    said = ["refund A7", f"{FOUND}The refund was declined.{MORE}", "refund A7"]
    page.wait_for(BUBBLES, [*said, FOUND])

    with Client() as client:
        *_, last = client.documents.scan_sync("chats/")
        App(client).remote("chat_reply").handle(last.key).cancel_sync()
    send(page, markup)
    said += ["This reply could not be finished.", markup, f"Message 3 says: {markup}"]
    page.wait_for(BUBBLES, said)

    texts = ["refund A7", "other text", " ", "x" * 4001, 7]
    assert [put(page, "turns/0", text=text) for text in texts] == [204, 409, 400, 400, 400]
    page.load(url)
    page.wait_for(READY)
    assert page.evaluate(BUBBLES) == said
    assert refunds(worker) == 0

    page.call("Network.clearBrowserCookies")
    page.load(url)
    page.wait_for(READY)
    assert page.evaluate(BUBBLES) == []
