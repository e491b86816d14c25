import type { KeyPair } from '../../base/pki/certificates.ts';

const base64 = (text: string): string => Buffer.from(text).toString('base64');

/**
 * Returns the admin kubeconfig, in the same format as kubeadm. It is a template because no value needs quoting, and a
 * YAML serializer would add 4 ms to the first start.
 */
export function adminKubeconfig(url: string, authorityPem: string, admin: KeyPair): string {
  return `apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: ${base64(authorityPem)}
    server: ${url}
  name: embedded
contexts:
- context:
    cluster: embedded
    user: admin
  name: admin@embedded
current-context: admin@embedded
kind: Config
users:
- name: admin
  user:
    client-certificate-data: ${base64(admin.certPem)}
    client-key-data: ${base64(admin.keyPem)}
`;
}
