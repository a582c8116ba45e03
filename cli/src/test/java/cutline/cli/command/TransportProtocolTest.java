package cutline.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.operations.TransportProtocol;
import cutline.runtime.network.Network;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TransportProtocolTest {

  @ParameterizedTest
  @EnumSource
  void networkHasTheProtocolsOrder(TransportProtocol protocol) throws Exception {
    try (Network network = protocol.open()) {
      assertThat(network.order()).isEqualTo(protocol.order());
      assertThat(TransportProtocol.of(network.order())).isEqualTo(protocol);
    }
    assertThat(TransportProtocol.of(protocol.word())).contains(protocol);
  }

  @Test
  void onlyUdpIsNamedInAddresses() {
    assertThat(TransportProtocol.TCP.at("9091")).isEqualTo("9091");
    assertThat(TransportProtocol.UDP.at("9091")).isEqualTo("9091 (UDP)");
  }
}
