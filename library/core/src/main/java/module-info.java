/** The snapshot algorithm, without I/O and without dependencies. */
module cutline.core {
  requires static org.jspecify;

  exports cutline.core;
}
