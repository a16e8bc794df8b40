package io.caxton.state.route;

import static io.caxton.state.frame.CommandKind.ordinary;

import io.caxton.state.frame.Audit;
import io.caxton.state.frame.CommandKind;
import io.caxton.state.frame.Demand;
import io.caxton.state.frame.Footprint;
import io.caxton.state.frame.Room;
import io.caxton.state.replica.Replica;
import io.caxton.v1.Command;
import io.caxton.v1.DeleteRouteRequest;
import io.caxton.v1.PutRouteRequest;
import java.util.List;

/** What the frame knows of routes. */
public final class RouteRoom implements Room {
  public static final List<CommandKind<RouteRoom, ?>> COMMANDS =
      List.of(
          ordinary(Command::getPutRoute, PutRouteRequest::getCall)
              .policy(Footprint.SETUP, Demand::rateOnly, Audit.of("name"))
              .with(RouteChecks::check, room -> new PutRoute(room.replica, room.follower)::apply),
          ordinary(Command::getDeleteRoute, DeleteRouteRequest::getCall)
              .policy(Footprint.BY_PRIORITY, Demand::exempt, Audit.of("name"))
              .with(
                  RouteChecks::check, room -> new DeleteRoute(room.replica, room.follower)::apply));

  private final Replica replica;
  private final RouteFollower follower;

  public RouteRoom(Replica replica, RouteFollower follower) {
    this.replica = replica;
    this.follower = follower;
  }
}
