package io.caxton.client;

import io.caxton.client.call.Calls;
import io.caxton.client.run.Budgets;
import io.caxton.client.run.Groups;
import io.caxton.client.run.Questions;
import io.caxton.client.run.Runs;
import io.caxton.client.store.References;
import io.caxton.client.value.Conflicts;
import io.caxton.client.value.Values;
import io.caxton.v1.WatchRequest;

/** The calls that work in one fleet. Keep the object: it gathers its callers' calls. */
public final class Fleet {
  private final Calls calls;
  private final String name;
  private final Tasks tasks;
  private final Agents agents;
  private final Routes routes;
  private final Queues queues;
  private final DeadTasks deadTasks;
  private final Journals journals;
  private final Checkpoints checkpoints;
  private final Conversations conversations;
  private final Commits commits;
  private final Recoveries recoveries;
  private final Schedules schedules;
  private final Sagas sagas;
  private final Values values;

  Fleet(Calls calls, String name) {
    this.calls = calls;
    this.name = name;
    tasks = new Tasks(calls, name);
    agents = new Agents(calls, name);
    routes = new Routes(calls, name);
    queues = new Queues(calls, name);
    deadTasks = new DeadTasks(calls, name);
    journals = new Journals(calls, name);
    checkpoints = new Checkpoints(calls, name);
    conversations = new Conversations(calls, name);
    commits = new Commits(calls, name);
    recoveries = new Recoveries(calls, name);
    schedules = new Schedules(calls, name);
    sagas = new Sagas(calls, name);
    values = new Values(calls, name);
  }

  public String name() {
    return name;
  }

  public Tasks tasks() {
    return tasks;
  }

  public Agents agents() {
    return agents;
  }

  public Routes routes() {
    return routes;
  }

  public Queues queues() {
    return queues;
  }

  public DeadTasks deadTasks() {
    return deadTasks;
  }

  public Journals journals() {
    return journals;
  }

  public Checkpoints checkpoints() {
    return checkpoints;
  }

  public Sagas sagas() {
    return sagas;
  }

  public Conversations conversations() {
    return conversations;
  }

  public Commits commits() {
    return commits;
  }

  public Recoveries recoveries() {
    return recoveries;
  }

  public Schedules schedules() {
    return schedules;
  }

  public Runs runs() {
    return new Runs(calls, name);
  }

  public Questions questions() {
    return new Questions(calls, name);
  }

  public Groups groups() {
    return new Groups(calls, name);
  }

  public Quotas quotas() {
    return new Quotas(calls, name);
  }

  public Budgets budgets() {
    return new Budgets(calls, name);
  }

  /** The ordered key-value store of this fleet. */
  public Documents documents() {
    return new Documents(calls, name);
  }

  public Values values() {
    return values;
  }

  public Conflicts conflicts() {
    return new Conflicts(calls, name);
  }

  /** See {@link ClientBuilder#store}. */
  public References references() {
    return calls.references();
  }

  /** Streams the changes that the request asks for; its fleet is set by this call. */
  public Watch watch(WatchRequest request, WatchListener listener) {
    return new Watch(calls, request.toBuilder().setFleet(name).build(), listener);
  }
}
