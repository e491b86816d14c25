import { apiPort } from '../contracts/topology.ts';

/**
 * Returns /etc/keepalived/keepalived.conf for a node of a highly available control plane. The nodes use VRRP, not etcd,
 * to decide which one holds the virtual IP. A node with a ready API server is preferred, but some node always holds the
 * address. A node that returns does not preempt the holder.
 */
export function keepalivedConfig(name: string, address: string): string {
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
  interface eth0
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
