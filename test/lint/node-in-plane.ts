/**
 * Files that the control plane within a process (pkg/embedded/core.ts) reaches, and that import something that only Node
 * has. A browser tab needs a stand-in for each. The list may only get shorter: a new file gets what it needs as an
 * argument.
 */
export const nodeInPlane: readonly string[] = [
  'pkg/apiserver/answers/gzip-stream.ts',
  'pkg/apiserver/answers/write-response.ts',
  'pkg/apiserver/audit/node-disk.ts',
  'pkg/apiserver/audit/rotating-file.ts',
  'pkg/apiserver/authentication/bearer.ts',
  'pkg/apiserver/authentication/token-signature.ts',
  'pkg/apiserver/outgoing/kubeconfig.ts',
  'pkg/apiserver/server.ts',
  'pkg/apiserver/streams/forward-response.ts',
  'pkg/apiserver/streams/link-target.ts',
  'pkg/apiserver/tokens/key-set.ts',
  'pkg/base/digest.ts',
  'pkg/base/pem.ts',
  'pkg/base/signals.ts',
  'pkg/base/web-socket.ts',
  'pkg/controller/csr/csr-controllers.ts',
  'pkg/controller/serviceaccounttoken/token-controller.ts',
  'pkg/pki/certificates.ts',
  'pkg/pki/keys.ts',
];
