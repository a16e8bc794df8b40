"""The processes of a drill, and the read-only view from which it is judged."""

import asyncio
import os
import shutil
import time
from pathlib import Path

from cluster import Cluster

import caxton
from drill.deployment import Deployment
from drill.provider import Provider, serving
from drill.shop import Order
from drill.terminal import Terminal
from drill.webhooks import BATCH, Webhooks

STALL_SECONDS = 180
PATH = [Path(caxton.__file__).resolve().parents[1], Path(__file__).resolve().parents[1]]


class Stage:
    def __init__(self, cleanup, folder, nodes, omitted):
        self._cleanup, self._folder = cleanup, folder
        self._begun = self._said = time.monotonic()
        self.cluster = cleanup.enter_context(Cluster(folder, nodes))
        self.cluster.start()
        client = cleanup.enter_context(caxton.Client(self.cluster.addresses, fleet="default"))
        self._order = caxton.App(client).remote("order", input=Order)
        self.webhooks = Webhooks(client)
        self.provider = Provider(self.webhooks)
        self._environment = {
            **os.environ,
            "CAXTON_ADDRESSES": ",".join(self.cluster.addresses),
            "CAXTON_FLEET": "default",
            "DRILL_PROVIDER": cleanup.enter_context(serving(self.provider)),
            "PYTHONPATH": os.pathsep.join(map(str, PATH)),
        }
        self.terminal = Terminal(folder, self._environment, self.say, omitted)

    def say(self, text):
        self._said = time.monotonic()
        print(f"{self._said - self._begun:6.0f} s {text}", flush=True)

    def deploy(self, version, *fatal_orders):
        self.say(f"Deploying {version}.")
        deployment = Deployment(self._folder, self._environment, version, *fatal_orders)
        self._cleanup.callback(deployment.stop)
        return deployment

    def submit(self, orders, **options):
        async def send(batch):
            await asyncio.gather(*(function.submit(each, id=each.id) for each in batch))

        function = self._order.options(**options)
        for start in range(0, len(orders), BATCH):
            asyncio.run(send(orders[start:][:BATCH]))

    def confirm(self, orders):
        for each in orders:
            self.webhooks.send(each.id, "confirmed")
        self.webhooks.deliver()

    def destroy_cluster(self):
        for node in self.cluster.nodes:
            node.kill()
            shutil.rmtree(node.data)

    def start_cluster_from(self, seed):
        for node in self.cluster.nodes:
            shutil.copytree(self._folder / seed, node.data)
            node.start([*self.cluster._options, "--bootstrap"])
        self.cluster.start()

    def queues(self):
        return self.cluster.http("tasks/list-queues")["queues"]

    def count(self, *states):
        return sum(int(queue[f"{state}_tasks"]) for queue in self.queues() for state in states)

    def runs(self, **filter):
        runs, page = [], {"size": 1000}
        while page.get("token") != "":
            response = self.cluster.http("tasks/list", filter=filter, page=page)
            runs += response["tasks"]
            page["token"] = response["next_page_token"]
        return runs

    def result(self, order):
        return self._order.handle(order.id).result_sync(30)

    def failed_runs(self):
        return self.runs(dead_letters_only=True) + self.runs(paused_only=True)

    def until(self, what, condition):
        """Delivers webhooks meanwhile. Only a lack of progress is a timeout, so any size works."""
        reports, deadline = set(), 0
        while not condition():
            self.webhooks.deliver()
            report = f"{len(self.provider.ledger)} paid" + "".join(
                f"; {queue['name']}: {queue['completed_total']} completed, "
                f"{queue['dead_tasks']} dead, {queue['paused_tasks']} paused"
                for queue in self.queues()
            )
            if report not in reports:
                reports.add(report)
                deadline = time.monotonic() + STALL_SECONDS
            if time.monotonic() > deadline:
                left = [run for run in self.runs() if run["state"] != "TASK_STATE_COMPLETED"]
                raise AssertionError(f"stalled while waiting for {what}: {report}; {left[:3]}")
            if time.monotonic() > self._said + 5:
                self.say(f"Waiting for {what}: {report}")
            time.sleep(0.2)
