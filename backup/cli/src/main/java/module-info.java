// This module is open because picocli uses reflection.
open module cutline.backupcli {
  requires cutline.backup;
  requires cutline.servers;
  requires cutline.services;
  requires info.picocli;
  requires java.logging;
  requires static org.jspecify;
  requires tools.jackson.databind;
}
