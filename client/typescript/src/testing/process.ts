import { spawn } from "node:child_process";
import { mkdtemp, readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

// The shell cleans up when its input ends, so even a killed test run leaves nothing behind.
const SUPERVISOR = `folder=$1; shift
"$@" < /dev/null 2> "$folder/stderr.log" &
exec >&-; read _; kill $!; wait; rm -rf "$folder"`;

export interface ServerProcess {
  adminAddress: string;
  stop: () => Promise<void>;
}

/** The command of the server's npm package, which only npm's scripts have on their PATH. */
export function installedCommand(): string {
  try {
    return createRequire(import.meta.url).resolve("caxton-server/bin/caxton");
  } catch {
    return "caxton";
  }
}

/** Runs `caxton dev --test-mode` on free ports. The server does not keep this process alive. */
export async function startProcess(command: string): Promise<ServerProcess> {
  const folder = await mkdtemp(join(tmpdir(), "caxton-test-"));
  const options = ["--test-mode", "--json", "--port=0", "--timeout=3m", `--dir=${folder}`];
  const child = spawn("/bin/sh", ["-c", SUPERVISOR, "sh", folder, command, "dev", ...options], {
    stdio: ["pipe", "pipe", "ignore"],
    detached: true,
  });
  const exited = new Promise((resolve) => child.on("exit", resolve));
  const stop = async () => {
    child.ref();
    child.stdin.destroy();
    await exited;
  };

  let output = "";
  const adminAddress = await new Promise<string | undefined>((resolve, reject) => {
    child.on("error", reject);
    child.stdout.on("end", () => resolve(undefined));
    child.stdout.setEncoding("utf8").on("data", (chunk: string) => {
      output += chunk;
      const match = /"admin_address"\s*:\s*"([^"]+)"/.exec(output);
      if (match) resolve(match[1]);
    });
  });
  if (adminAddress === undefined) {
    output += await readFile(join(folder, "stderr.log"), "utf8");
    await stop();
    throw new Error(
      `'${command} dev --test-mode' did not start. The tests need caxton on the PATH, or the path` +
        ` of bin/caxton in CAXTON_COMMAND. The command printed:\n${output}`,
    );
  }
  for (const handle of [child, child.stdin as Socket, child.stdout as Socket]) handle.unref();
  return { adminAddress, stop };
}
