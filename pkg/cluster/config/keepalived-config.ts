import { apiPort } from '../topology.ts';

/**
 * /etc/keepalived/keepalived.conf for a machine of a control plane that has several: they agree by VRRP on who has the
 * shared address, without asking etcd. Whose API server is ready goes before who has none; with none ready somebody has
 * it all the same. A machine that comes back takes nothing from the one that has it.
 */
export function keepalivedConfig({
  name,
  address,
  device,
}: {
  readonly name: string;
  readonly address: string;
  readonly device: string;
}): string {
  return `global_defs {
  router_id ${name}
  vrrp_version 3
  enable_script_security
  script_user root
}
vrrp_script api_server {
  script "/usr/bin/curl -sfk -o /dev/null --max-time 2 https://127.0.0.1:${apiPort}/readyz"
  interval 1
  fall 2
  weight 50
}
vrrp_instance control_plane {
  state BACKUP
  interface ${device}
  virtual_router_id 51
  priority 100
  advert_int 0.25
  virtual_ipaddress {
    ${address}/24
  }
  track_script {
    api_server
  }
}
`;
}
