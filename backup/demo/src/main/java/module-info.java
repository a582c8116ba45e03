module cutline.backupdemo {
  requires cutline.backup;
  requires cutline.servers;
  requires cutline.services;
  requires static org.jspecify;
  requires tools.jackson.databind;

  exports cutline.backupdemo;
}
