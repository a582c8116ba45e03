package cutline.grader.proxy;

import static cutline.grader.traffic.Route.CONTROLLER;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Route;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class MessageReaderTest {

  private static final byte[] TRANSFER = bytes(Kind.TRANSFER, number(26_214));
  private static final byte[] MARKER = bytes(Kind.MARKER, number(3));

  /** How students' programs separate messages. */
  enum Framing {
    VARINT_LENGTH {
      @Override
      byte[] frame(byte[] message) {
        return concat(new byte[] {(byte) message.length}, message);
      }
    },
    INT_LENGTH {
      @Override
      byte[] frame(byte[] message) {
        return concat(ByteBuffer.allocate(4).putInt(message.length).array(), message);
      }
    },
    LITTLE_ENDIAN_LENGTH {
      @Override
      byte[] frame(byte[] message) {
        ByteBuffer length = ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN);
        return concat(length.putInt(message.length).array(), message);
      }
    },
    NOTHING {
      @Override
      byte[] frame(byte[] message) {
        return message;
      }
    },
    TRAILING_ZERO {
      @Override
      byte[] frame(byte[] message) {
        return concat(message, new byte[1]);
      }
    },
    LINE_BREAK {
      @Override
      byte[] frame(byte[] message) {
        return concat(message, new byte[] {10});
      }
    },
    JAVA_OBJECT {
      @Override
      byte[] frame(byte[] message) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new ObjectOutputStream(bytes).writeObject(message);
        return bytes.toByteArray();
      }
    };

    abstract byte[] frame(byte[] message) throws IOException;
  }

  private static byte[] bytes(Kind kind, UnknownFieldSet.Field... content) {
    return UnknownFieldSet.newBuilder()
        .mergeField(kind.tag >> 3, message(content))
        .build()
        .toByteArray();
  }

  private static byte[] concat(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    Stream.of(parts).forEach(all::writeBytes);
    return all.toByteArray();
  }

  private static List<String> read(String sender, int size, byte[] stream) {
    MessageReader reader = new MessageReader(new Route(sender, "branch1"));
    List<String> found = new ArrayList<>();
    for (int start = 0; start < stream.length; start += size) {
      byte[] part = new byte[Math.min(size, stream.length - start)];
      System.arraycopy(stream, start, part, 0, part.length);
      reader
          .read(part)
          .forEach(each -> found.add(each.message().kind() + " " + each.message().value()));
    }
    return found;
  }

  @ParameterizedTest
  @EnumSource
  void everyFramingIsRecognized(Framing framing) throws IOException {
    byte[] name = "branch2\n".getBytes(StandardCharsets.UTF_8);
    byte[] stream =
        concat(name, framing.frame(TRANSFER), framing.frame(MARKER), framing.frame(TRANSFER));
    for (int size : new int[] {1, 2, 3, 5, 7, stream.length}) {
      assertThat(read("branch2", size, stream))
          .as("%d bytes at a time", size)
          .containsExactly("TRANSFER 26214", "MARKER 3", "TRANSFER 26214");
    }
  }

  /** A line break and the length of "controller" are also the first byte of an InitBranch. */
  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"TRAILING_ZERO", "LINE_BREAK"})
  void aNameMayLookLikeTheStartOfAMessage(Framing framing) throws IOException {
    byte[] init =
        bytes(
            Kind.INIT_BRANCH,
            number(1_000),
            message(text("branch1"), text("127.0.0.1"), number(40_001)));
    for (String name : List.of("\0\ncontroller", "controller\n")) {
      byte[] stream = concat(name.getBytes(StandardCharsets.UTF_8), framing.frame(init));
      for (int size : new int[] {1, 2, 3, 5, 7, stream.length}) {
        assertThat(read(CONTROLLER, size, stream))
            .as("%d bytes at a time after %s", size, name)
            .containsExactly("INIT_BRANCH 1000");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\2\"\0", "branch2\n\2\"\0", "branch2\n\"\0"})
  void aMarkerMayHaveTheId0(String stream) {
    assertThat(read("branch2", 100, stream.getBytes(StandardCharsets.UTF_8)))
        .containsExactly("MARKER 0");
  }

  @Test
  void otherProtocolsContainNoMessages() {
    byte[] http = "GET / HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".getBytes(StandardCharsets.UTF_8);
    assertThat(read("branch2", 100, http)).isEmpty();
  }

  @Test
  void portsAreReplacedWhereverAMessageIsSplit() {
    ByteString init = initBranch(40_001);
    for (int size = 1; size <= init.size(); size++) {
      PortChanger ports = new PortChanger(Map.of(40_001, 20_002));
      ByteString changed = ByteString.EMPTY;
      for (int start = 0; start < init.size(); start += size) {
        changed =
            changed.concat(
                ports.change(init.substring(start, Math.min(init.size(), start + size))));
      }
      assertThat(changed).isEqualTo(initBranch(20_002));
    }
  }

  private static ByteString initBranch(int port) {
    return ByteString.copyFrom(
        bytes(
            Kind.INIT_BRANCH,
            number(24),
            message(text("branch1"), text("127.0.0.1"), number(port))));
  }

  private static UnknownFieldSet.Field number(long number) {
    return UnknownFieldSet.Field.newBuilder().addVarint(number).build();
  }

  private static UnknownFieldSet.Field message(UnknownFieldSet.Field... fields) {
    UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
    for (int index = 0; index < fields.length; index++) {
      message.mergeField(index + 1, fields[index]);
    }
    return UnknownFieldSet.Field.newBuilder()
        .addLengthDelimited(message.build().toByteString())
        .build();
  }

  private static UnknownFieldSet.Field text(String text) {
    return UnknownFieldSet.Field.newBuilder()
        .addLengthDelimited(ByteString.copyFromUtf8(text))
        .build();
  }
}
