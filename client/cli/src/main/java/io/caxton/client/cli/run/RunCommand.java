package io.caxton.client.cli.run;

import io.caxton.client.cli.task.RunChanges;
import io.caxton.client.cli.task.RunErase;
import picocli.CommandLine.Command;

@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    description = {
      "Inspects, signals, pauses, resumes and forks durable runs.",
      "A run is the execution of one task across all its attempts. Its history records each step,"
          + " external call and wait under a key. To find runs, use 'caxton task list'."
    },
    subcommands = {
      RunShow.class,
      RunExport.class,
      RunSignal.class,
      RunCap.class,
      RunChanges.Pause.class,
      RunChanges.Resume.class,
      RunVersions.class,
      RunChanges.Move.class,
      RunErase.class,
      RunFork.class
    })
public final class RunCommand {}
