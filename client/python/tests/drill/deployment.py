"""The worker processes of one version, each under a restart loop."""

import subprocess
import sys
import threading

WORKERS = 2


class Deployment:
    def __init__(self, folder, environment, version, *fatal_orders):
        # The exit codes of the workers that ended by themselves.
        self.exits = []
        self._command = [sys.executable, "-m", "drill.shop", version, *fatal_orders]
        self._environment, self._stopped = environment, threading.Event()
        logs = [folder / f"{version}-{number}.log" for number in range(WORKERS)]
        self._loops = [threading.Thread(target=self._supervise, args=[log]) for log in logs]
        for loop in self._loops:
            loop.start()

    def stop(self):
        self._stopped.set()
        for loop in self._loops:
            loop.join()

    def _supervise(self, path):
        while not self._stopped.is_set():
            with path.open("ab") as log:
                worker = subprocess.Popen(
                    self._command, stdin=subprocess.PIPE, stderr=log, env=self._environment
                )
            while not self._stopped.wait(0.1):
                if worker.poll() is not None:
                    self.exits.append(worker.returncode)
                    break
            try:
                worker.communicate(timeout=20)
            except subprocess.TimeoutExpired:
                worker.kill()
                worker.wait()
