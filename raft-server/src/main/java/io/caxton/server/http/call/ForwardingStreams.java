package io.caxton.server.http.call;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.grpc.Channel;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps a stream to the leader for each set of credentials that has recently been forwarded.
 * Thread-safe.
 */
final class ForwardingStreams {
  private record Key(Channel leader, String headers) {}

  private final Cache<Key, ForwardingStream> streams =
      CacheBuilder.newBuilder()
          .maximumSize(64)
          .expireAfterWrite(Duration.ofMinutes(1))
          .<Key, ForwardingStream>removalListener(removed -> removed.getValue().close())
          .build();

  /**
   * Empty while the stream is opening, or if the leader does not accept the caller or this call on
   * it.
   */
  Optional<ForwardingStream> to(Channel leader, Endpoint endpoint, Caller caller) {
    Metadata headers = caller.principal().forwardingHeaders();
    Key key = new Key(leader, headers.toString());
    ForwardingStream stream = streams.getIfPresent(key);
    if (stream == null) {
      stream =
          streams.asMap().computeIfAbsent(key, unused -> ForwardingStream.open(leader, headers));
    }
    if (stream.isBroken()) {
      streams.asMap().remove(key, stream);
    }
    return Optional.of(stream).filter(open -> open.carries(endpoint));
  }
}
