"""Compares CaxtonSaver with LangGraph's PostgreSQL saver, on one temporary node each.

Both servers listen on loopback, use default settings and sync writes to the same disk. They take
turns of one second under the same async load from this process. PostgreSQL gets two connections
per caller, because LangGraph saves a checkpoint and a node's writes concurrently.

Needs PostgreSQL, and: pip install langgraph langgraph-checkpoint-postgres "psycopg[binary]"
"""

from __future__ import annotations

import argparse
import asyncio
import json
import os
import secrets
import shlex
import signal
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from contextlib import AsyncExitStack, asynccontextmanager, contextmanager
from importlib.metadata import version
from pathlib import Path
from typing import Any, TypedDict

from langgraph.checkpoint.base import BaseCheckpointSaver, empty_checkpoint
from langgraph.checkpoint.postgres.aio import AsyncPostgresSaver
from langgraph.graph import START, StateGraph
from langsmith import tracing_context
from psycopg.rows import dict_row
from psycopg_pool import AsyncConnectionPool

from caxton import Client
from caxton.langgraph import CaxtonSaver

Saver = BaseCheckpointSaver[str]
Operation = Callable[[], Awaitable[None]]
NOBODY = 65534


class State(TypedDict):
    texts: list[str]
    steps: int


def new_thread() -> Any:
    return {"configurable": {"thread_id": str(uuid.uuid4()), "checkpoint_ns": ""}}


def new_state(size: int, steps: int = 0) -> State:
    return {"texts": [secrets.token_urlsafe(size)[:size]], "steps": steps}


async def save(saver: Saver, config: Any, size: int) -> Any:
    checkpoint = empty_checkpoint()
    versions: Any = dict.fromkeys(State.__annotations__, saver.get_next_version(None, None))
    checkpoint["channel_values"], checkpoint["channel_versions"] = {**new_state(size)}, versions
    return await saver.aput(config, checkpoint, {"source": "loop", "step": 0}, versions)


async def put_case(saver: Saver, size: int) -> Operation:
    """Adds a checkpoint to a thread."""
    config = new_thread()

    async def put() -> None:
        nonlocal config
        config = await save(saver, config, size)

    return put


async def get_case(saver: Saver, size: int) -> Operation:
    """Reads the newest of a thread's ten checkpoints."""
    thread = config = new_thread()
    for _ in range(10):
        config = await save(saver, config, size)

    async def get() -> None:
        found = await saver.aget_tuple(thread)
        assert found is not None
        assert len(found.checkpoint["channel_values"]["texts"][0]) == size

    return get


async def graph_case(saver: Saver, size: int) -> Operation:
    """Runs a graph of three nodes in a new thread, and waits for every checkpoint."""

    async def node(state: State) -> State:
        return new_state(size, state["steps"] + 1)

    builder = StateGraph(State).add_sequence([(name, node) for name in "abc"])
    graph = builder.add_edge(START, "a").compile(checkpointer=saver)

    async def invoke() -> None:
        result = await graph.ainvoke(new_state(size), new_thread(), durability="sync")
        assert result["steps"] == 3

    return invoke


@contextmanager
def server(command: list[str], ready: str, log: Path, **options: Any) -> Iterator[None]:
    with (
        log.open("w") as out,
        subprocess.Popen(command, stdout=out, stderr=out, **options) as child,
    ):
        try:
            deadline = time.monotonic() + 300
            while ready not in log.read_text():
                if child.poll() is not None or time.monotonic() > deadline:
                    raise RuntimeError(f"{command[0]} did not start:\n{log.read_text()}")
                time.sleep(0.1)
            yield
        finally:
            child.terminate()


@asynccontextmanager
async def caxton(folder: Path, args: argparse.Namespace) -> AsyncIterator[Saver]:
    command = [*shlex.split(args.caxton), "dev", "--json", "--port", str(args.port)]
    with server([*command, "--dir", str(folder / "data")], "admin_address", folder / "log"):
        async with Client(f"127.0.0.1:{args.port}", fleet="bench") as client:
            yield CaxtonSaver(client)


@asynccontextmanager
async def postgres(folder: Path, args: argparse.Namespace) -> AsyncIterator[Saver]:
    # Without a password, any local user could run commands through the database.
    password, port = secrets.token_hex(), args.port + 1
    (folder / "password").write_text(password)
    options: dict[str, Any] = {"cwd": folder, "env": {"PATH": os.defpath}}
    if os.geteuid() == 0:  # PostgreSQL does not run as root.
        options.update(user=NOBODY, group=NOBODY, extra_groups=[])
        for path in (folder, folder / "password"):
            os.chown(path, NOBODY, NOBODY)
    initdb = "-D data --username=bench --auth=scram-sha-256 --pwfile=password --encoding=UTF8"
    command = [f"{args.postgres_bin}/initdb", *initdb.split()]
    await asyncio.to_thread(lambda: subprocess.check_output(command, **options))
    size = 2 * max(args.callers)
    command = [f"{args.postgres_bin}/postgres", "-D", "data", "--listen_addresses=127.0.0.1"]
    command += [f"--port={port}", "--unix_socket_directories=", f"--max_connections={size + 100}"]
    with server(command, "ready to accept connections", folder / "log", **options):
        async with AsyncConnectionPool[Any](
            f"hostaddr=127.0.0.1 port={port} dbname=postgres user=bench password={password}",
            min_size=size,
            open=False,
            # The same connection settings as in AsyncPostgresSaver.from_conn_string.
            kwargs={"autocommit": True, "prepare_threshold": 0, "row_factory": dict_row},
        ) as pool:
            await pool.wait(120)
            saver = AsyncPostgresSaver(pool)
            await saver.setup()
            yield saver


class Measurement:
    def __init__(self, operations: list[Operation]) -> None:
        self.operations = operations
        self.latencies: list[float] = []
        self.seconds = self.cpu_seconds = 0.0

    async def run(self, seconds: float) -> None:
        began, cpu = time.perf_counter(), time.process_time()

        async def caller(operation: Operation) -> None:
            while (start := time.perf_counter()) < began + seconds:
                await operation()
                self.latencies.append(time.perf_counter() - start)

        await asyncio.gather(*map(caller, self.operations))
        self.seconds += time.perf_counter() - began
        self.cpu_seconds += time.process_time() - cpu

    @property
    def rate(self) -> float:
        return len(self.latencies) / self.seconds

    def figures(self, baseline: Measurement) -> dict[str, float]:
        latencies, count = sorted(self.latencies), len(self.latencies)
        return {
            "per_second": round(self.rate, 1),
            "ratio": round(self.rate / baseline.rate, 2),
            "p50_ms": round(1000 * latencies[count // 2], 2),
            "p99_ms": round(1000 * latencies[count * 99 // 100], 2),
            "client_cpu_ms": round(1000 * self.cpu_seconds / count, 3),
        }


SYSTEMS = {"caxton": caxton, "postgres": postgres}
CASES = {"put": put_case, "get": get_case, "graph": graph_case}


async def warmed_up(saver: Saver, case: str, callers: int, args: argparse.Namespace) -> Measurement:
    operations = [await CASES[case](saver, args.bytes) for _ in range(callers)]
    await Measurement(operations).run(args.warm_up)
    if isinstance(saver, AsyncPostgresSaver) and isinstance(saver.conn, AsyncConnectionPool):
        # Autovacuum has not yet given the planner statistics for the new tables.
        async with saver.conn.connection() as connection:
            await connection.execute("ANALYZE")
    return Measurement(operations)


async def compare(args: argparse.Namespace) -> list[dict[str, object]]:
    """Each ratio divides a rate by the rate of the last system."""
    rows: list[dict[str, object]] = []
    async with AsyncExitStack() as stack:
        savers = []
        for system in args.systems:
            folder = stack.enter_context(tempfile.TemporaryDirectory("-caxton-bench", dir=args.dir))
            savers.append(await stack.enter_async_context(SYSTEMS[system](Path(folder), args)))
        for case in args.cases:
            for callers in args.callers:
                print(f"measuring {case}, callers: {callers}", file=sys.stderr)
                turns = [await warmed_up(saver, case, callers, args) for saver in savers]
                for turn in turns * args.seconds:
                    await turn.run(1)
                for system, turn in zip(args.systems, turns, strict=True):
                    rows.append(
                        {
                            "system": system,
                            "case": case,
                            "callers": callers,
                            **turn.figures(turns[-1]),
                        }
                    )
    return rows


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("--systems", nargs="+", choices=SYSTEMS, default=[*SYSTEMS])
    add("--cases", nargs="+", choices=CASES, default=[*CASES])
    add("--callers", nargs="+", type=int, default=[16, 1], help="concurrent callers (16 1)")
    add("--seconds", type=int, default=10, help="measured time of each case (10)")
    add("--warm-up", type=float, default=10, help="seconds before each measurement (10)")
    add("--bytes", type=int, default=1024, help="size of the state (1024)")
    add("--caxton", default=os.environ.get("CAXTON_COMMAND", "caxton"), help="the caxton command")
    add("--postgres-bin", help="the folder of postgres and initdb (pg_config --bindir)")
    add("--port", type=int, default=17001, help="the first server's port (17001)")
    add("--dir", help="where the servers' temporary data is stored; use a real disk")
    add("--json", action="store_true", help="print one JSON object")
    args = parser.parse_args()
    if min(args.seconds, args.bytes, *args.callers) < 1:
        parser.error("--seconds, --bytes and --callers must be at least 1")
    versions = {name: version(name) for name in ("langgraph", "langgraph-checkpoint-postgres")}
    if "postgres" in args.systems:
        try:
            args.postgres_bin = args.postgres_bin or output_of("pg_config", "--bindir")
            versions["postgres"] = output_of(f"{args.postgres_bin}/postgres", "--version")
        except OSError:
            parser.error("PostgreSQL was not found. Install it or give --postgres-bin")
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # Stops the servers too.
    with tracing_context(enabled=False):
        rows = asyncio.run(compare(args))
    if args.json:
        settings = {name: getattr(args, name) for name in ("seconds", "warm_up", "bytes")}
        print(json.dumps({**settings, "cpus": os.cpu_count(), "versions": versions, "rows": rows}))
    else:
        for cells in (rows[0], *(row.values() for row in rows)):
            print("".join(f"{cell!s:>15}" for cell in cells))


def output_of(*command: str) -> str:
    return subprocess.check_output(command, text=True).strip()


if __name__ == "__main__":
    main()
