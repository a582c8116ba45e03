package cutline.tcp;

import com.code_intelligence.jazzer.junit.FuzzTest;

/**
 * A planted bug that any valid frame triggers. Random input almost never starts with a valid
 * greeting and a frame, but a fuzzer that is guided by code coverage finds such an input.
 */
public final class Canary {

  public static final String FOUND = "the canary";

  @FuzzTest
  void sings(byte[] bytes) {
    if (new Accepted().take(bytes, Integer.MAX_VALUE).received > 0) {
      throw new AssertionError(FOUND);
    }
  }
}
