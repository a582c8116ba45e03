package cutline.bank.config;

/**
 * Thrown if a file, directory or setting that the user has supplied can't be used. The message says
 * what is wrong, where, and how to fix it.
 */
public final class ConfigurationException extends Exception {

  private static final long serialVersionUID = 1L;

  public ConfigurationException(String message) {
    super(message);
  }

  public ConfigurationException(String message, Throwable cause) {
    super(message, cause);
  }
}
