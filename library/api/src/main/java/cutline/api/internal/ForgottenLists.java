package cutline.api.internal;

import com.google.protobuf.ByteString;
import cutline.api.Codec;
import cutline.api.ForgottenReply;
import cutline.api.ForgottenRequest;
import cutline.api.RefusedException;
import cutline.api.Request;
import cutline.runtime.journal.Makings;
import cutline.runtime.journal.Page;
import cutline.runtime.journal.Replies;
import cutline.runtime.node.NodeAccess;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and decodes what a restore has forgotten. {@link cutline.api.Node} documents the lists. */
public final class ForgottenLists {

  /** The heap that a request takes besides its message. */
  private static final int OVERHEAD = 300;

  private ForgottenLists() {}

  /** {@code pages} reads the page that starts at a number. */
  public static <M> Stream<ForgottenRequest<M>> requests(
      LongFunction<Page<Makings.Forgotten>> pages, Codec<?, M> codec) {
    return stream(pages)
        .map(each ->
            new ForgottenRequest<>(
                each.request().number(),
                each.request().service(),
                each.request().id(),
                decode(each.request().message(), codec),
                decode(each.answer(), codec),
                Instant.EPOCH.plusNanos(each.request().time())));
  }

  /** Like {@link #requests}. */
  public static <M> Stream<ForgottenReply<M>> replies(
      LongFunction<Page<Replies.Reply>> pages, Codec<?, M> codec) {
    return stream(pages)
        .map(each ->
            new ForgottenReply<>(
                each.key(), decode(each.message(), codec), Instant.EPOCH.plusNanos(each.time())));
  }

  /** Returns all forgotten requests at once. Call this on the node's thread. */
  public static <M> List<Request<M>> all(NodeAccess<?, M> access, Codec<?, M> codec) {
    List<Request<M>> all = new ArrayList<>();
    long[] room = {Runtime.getRuntime().maxMemory() / 8};
    stream(access::forgottenRequests)
        .map(Makings.Forgotten::request)
        .forEach(each -> {
          room[0] -= OVERHEAD + each.message().size();
          if (room[0] < 0) {
            throw new RefusedException(
                RefusedException.Reason.FAILED,
                ("the requests that %s has forgotten don't fit into an eighth of its heap: use"
                        + " forgottenRequests()")
                    .formatted(access.name()));
          }
          M message = SavedRequests.message(each.id(), each.message(), codec);
          Instant time = Instant.EPOCH.plusNanos(each.time());
          all.add(new Request<>(access.name(), each.service(), each.id(), message, time));
        });
    return all.stream().sorted(Comparator.comparing(Request::time)).toList();
  }

  private static <T> Stream<T> stream(LongFunction<Page<T>> pages) {
    Page<T> afterLast = new Page<>(List.of(), -1);
    return Stream.iterate(
            new Page<T>(List.of(), 0),
            page -> !page.equals(afterLast),
            page -> page.next() == Page.END ? afterLast : pages.apply(page.next()))
        .flatMap(page -> page.items().stream());
  }

  private static <M> @Nullable M decode(@Nullable ByteString message, Codec<?, M> codec) {
    try {
      return message == null ? null : codec.decodeMessage(message.toByteArray());
    } catch (IOException | RuntimeException e) {
      return null; // One such request must not hide the rest of the list.
    }
  }
}
