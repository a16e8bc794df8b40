"""Runs failure-cases.json, which all SDKs share, with real clients against local servers."""

import asyncio
import inspect
import json
import socket
import ssl
import struct
import threading
import traceback
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from http.client import parse_headers
from pathlib import Path

import aiohttp
import botocore.config
import botocore.session
import grpc
import httpx
import pytest
import requests

from caxton._failures import Classification, Kind, classify, read, record

ROOT = Path(__file__).resolve().parents[3]
CASES = json.loads((ROOT / "client/src/test/resources/failure-cases.json").read_text())
SECRET = "hunter2"
HEADERS = {"Authorization": SECRET}
# Loading the trusted certificates for every client would take most of the time.
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
AWS = botocore.session.Session()


@pytest.fixture(autouse=True)
def no_proxy(monkeypatch):
    monkeypatch.setenv("no_proxy", "127.0.0.1")


def use_httpx(url, timeout):
    httpx.post(url, headers=HEADERS, timeout=timeout, verify=TLS).raise_for_status().json()


async def use_async_httpx(url, timeout):
    async with httpx.AsyncClient(headers=HEADERS, timeout=timeout, verify=TLS) as client:
        (await client.post(url)).raise_for_status().json()


def use_requests(url, timeout):
    response = requests.post(url, headers=HEADERS, timeout=timeout)
    response.raise_for_status()
    response.json()


def use_urllib(url, timeout):
    with urllib.request.urlopen(urllib.request.Request(url, b"", HEADERS), timeout=timeout) as body:
        json.load(body)


async def use_aiohttp(url, timeout):
    limits = aiohttp.ClientTimeout(sock_connect=timeout, sock_read=timeout)
    async with aiohttp.ClientSession(headers=HEADERS, timeout=limits) as session:
        await (await session.post(url, raise_for_status=True)).json()


def model_options(library, url, timeout):
    http = library.DefaultHttpxClient(verify=TLS)
    return dict(base_url=url, api_key=SECRET, timeout=timeout, max_retries=0, http_client=http)


def use_openai(url, timeout):
    import openai

    with openai.OpenAI(**model_options(openai, url, timeout)) as client:
        client.chat.completions.create(model="m", messages=[])


def use_anthropic(url, timeout):
    import anthropic

    with anthropic.Anthropic(**model_options(anthropic, url, timeout)) as client:
        client.messages.create(model="m", messages=[], max_tokens=1)


def use_botocore(url, timeout):
    config = botocore.config.Config(
        connect_timeout=timeout, read_timeout=timeout, retries={"max_attempts": 0}
    )
    keys = dict(aws_access_key_id=SECRET, aws_secret_access_key=SECRET)
    with closing(AWS.create_client("sqs", "local", endpoint_url=url, config=config, **keys)) as sqs:
        sqs.list_queues()


def use_grpc(address, timeout):
    with grpc.insecure_channel(address) as channel:
        channel.unary_unary("/test/Call")(b"", timeout=timeout)


async def use_async_grpc(address, timeout):
    async with grpc.aio.insecure_channel(address) as channel:
        await channel.unary_unary("/test/Call")(b"", timeout=timeout)


CLIENTS = {
    "HTTP": [
        use_httpx,
        use_async_httpx,
        use_requests,
        use_urllib,
        use_aiohttp,
        use_openai,
        use_anthropic,
        use_botocore,
    ],
    "gRPC": [use_grpc, use_async_grpc],
}
SLOW_CLIENTS = (use_anthropic, use_botocore)


@contextmanager
def http_server(case):
    def respond():
        with suppress(OSError), listener.accept()[0] as peer, peer.makefile("rb") as request:
            request.readline()
            request.read(int(parse_headers(request).get("content-length", 0)))
            peer.sendall(case.get("reply", "").encode())
            if case.get("action") == "reset":
                peer.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))

    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        if case.get("action") != "refuse":
            listener.listen()
            if case.get("action") != "hang":
                threading.Thread(target=respond, daemon=True).start()
        yield f"http://127.0.0.1:{listener.getsockname()[1]}"


@contextmanager
def grpc_server(case):
    if case.get("action") == "refuse":
        with http_server(case) as url:
            yield url.removeprefix("http://")
        return
    ended = threading.Event()

    def respond(request, context):
        if case.get("action") == "hang":
            ended.wait()
        if delay := case.get("retry_after_millis"):
            context.set_trailing_metadata([("grpc-retry-pushback-ms", str(delay))])
        context.abort(next(c for c in grpc.StatusCode if c.value[0] == case["status"]), "no")

    methods = {"Call": grpc.unary_unary_rpc_method_handler(respond)}
    server = grpc.server(
        ThreadPoolExecutor(1), [grpc.method_handlers_generic_handler("test", methods)]
    )
    port = server.add_insecure_port("127.0.0.1:0")
    server.start()
    try:
        yield f"127.0.0.1:{port}"
    finally:
        ended.set()
        server.stop(None)


def error_of(client, address, timeout):
    try:
        if inspect.iscoroutine(call := client(address, timeout)):
            asyncio.run(call)
    except Exception as error:
        return error
    pytest.fail("the call succeeded")


@pytest.mark.parametrize(
    ("client", "case"),
    [
        pytest.param(
            client,
            case,
            id=f"{client.__name__}: {case['description']}",
            marks=[pytest.mark.long] if client in SLOW_CLIENTS else [],
        )
        for case in CASES
        for client in CLIENTS[case["protocol"]]
        # botocore returns an empty result for a body that it cannot decode.
        if not (client is use_botocore and "needs" in case)
    ],
)
def test_a_failure_is_classified_and_rebuilt(client, case):
    with (http_server if case["protocol"] == "HTTP" else grpc_server)(case) as address:
        error = error_of(client, address, 0.3 if case.get("action") == "hang" else 20)

    status, millis = case.get("status"), case.get("retry_after_millis")
    delay = millis and millis / 1000
    assert classify(error) == Classification(Kind[case["kind"]], status, delay, case["transient"])
    data = record(error)
    assert SECRET.encode() not in data
    failure = read(data, "")
    assert (failure.type, failure.status, failure.retry_after) == (
        type(error).__name__,
        status,
        delay,
    )
    assert failure.outage == (case["kind"] == "FAILED" and case["transient"])
    cause = failure.cause
    assert isinstance(cause, type(error))
    assert str(cause) == str(error)
    assert traceback.format_exception(cause)
    if status:
        assert classify(cause).status == status
    if status and client in (use_httpx, use_requests, use_openai, use_anthropic):
        assert (cause.response.status_code, cause.response.json()) == (status, {})
        assert cause.response.headers.get("Retry-After") == error.response.headers.get(
            "Retry-After"
        )


@pytest.mark.parametrize("client", [use_httpx, use_requests, use_urllib, use_openai])
def test_a_refused_fallback_keeps_the_doubt_of_the_first_call(client):
    def with_fallback(url, timeout):
        try:
            client(url, timeout)
        except Exception:
            client(closed, timeout)

    with http_server({}) as url, http_server({"action": "refuse"}) as closed:
        assert classify(error_of(with_fallback, url, 20)).kind is Kind.UNKNOWN


@pytest.mark.parametrize("client", [use_httpx, use_async_httpx, use_aiohttp, use_openai])
def test_a_timeout_in_the_tls_handshake_sent_nothing(client):
    with http_server({"action": "hang"}) as url:
        error = error_of(client, url.replace("http", "https"), 0.05)

    assert classify(error) == Classification(Kind.FAILED, transient=True)


def stream_chat(url, timeout):
    import openai

    with (
        openai.OpenAI(**model_options(openai, url, timeout)) as client,
        client.chat.completions.stream(model="m", messages=[]) as stream,
    ):
        stream.get_final_completion()


def stream_response(url, timeout):
    import openai

    with (
        openai.OpenAI(**model_options(openai, url, timeout)) as client,
        client.responses.stream(model="m", input="") as stream,
    ):
        stream.get_final_response()


def stream_message(url, timeout):
    import anthropic

    with (
        anthropic.Anthropic(**model_options(anthropic, url, timeout)) as client,
        client.messages.stream(model="m", messages=[], max_tokens=1) as stream,
    ):
        stream.get_final_message()


@pytest.mark.parametrize(
    "client", [stream_chat, stream_response, pytest.param(stream_message, marks=pytest.mark.long)]
)
@pytest.mark.parametrize(
    "events", ["", 'event: error\ndata: {"error":{"type":"overloaded_error"}}']
)
def test_a_stream_that_fails_after_status_200_is_unknown(client, events):
    reply = f"HTTP/1.1 200 OK\r\ncontent-type: text/event-stream\r\n\r\n{events}\n\n"
    with http_server({"reply": reply}) as url:
        assert classify(error_of(client, url, 20)) == Classification(Kind.UNKNOWN, transient=True)


def test_the_reference_shows_the_cases():
    def row(case):
        millis = case.get("retry_after_millis")
        delay = "none" if millis is None else f"{millis / 1000:g} s"
        cells = case["protocol"], case["description"], case["kind"].lower()
        return f"| {' | '.join(cells)} | {'yes' if case['transient'] else 'no'} | {delay} |"

    lines = (ROOT / "docs/reference/failures.md").read_text().splitlines()
    assert [each for each in lines if each.startswith(("| HTTP", "| gRPC"))] == [*map(row, CASES)]
