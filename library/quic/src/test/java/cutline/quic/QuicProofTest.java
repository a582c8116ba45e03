package cutline.quic;

import cutline.netty.Credentials;
import cutline.netty.NettyNetwork;
import cutline.netty.contract.ProofContract;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

@Tag("long")
class QuicProofTest extends ProofContract {

  @Override
  protected NettyNetwork network(@Nullable Credentials credentials) {
    return new QuicNetwork(1, LIMITS, credentials);
  }
}
