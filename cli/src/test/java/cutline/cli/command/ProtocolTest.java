package cutline.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.operations.Protocol;
import cutline.runtime.Network;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProtocolTest {

  @ParameterizedTest
  @EnumSource
  void networkHasTheProtocolsOrder(Protocol protocol) throws Exception {
    try (Network network = protocol.open()) {
      assertThat(network.order()).isEqualTo(protocol.order());
      assertThat(Protocol.of(network.order())).isEqualTo(protocol);
    }
    assertThat(Protocol.of(protocol.word())).contains(protocol);
  }

  @Test
  void onlyUdpIsNamedInAddresses() {
    assertThat(Protocol.TCP.at("9091")).isEqualTo("9091");
    assertThat(Protocol.UDP.at("9091")).isEqualTo("9091 (UDP)");
  }
}
