/**
 * Files of the embedded control plane that import a Node.js module, for which the playground needs a shim. Do not add
 * to the list: pass the dependency as an argument.
 */
export const nodeOnlyFiles: readonly string[] = [
  'pkg/apiserver/responses/gzip-stream.ts',
  'pkg/apiserver/responses/write-response.ts',
  'pkg/apiserver/audit/node-disk.ts',
  'pkg/apiserver/audit/rotating-file.ts',
  'pkg/apiserver/authentication/bearer.ts',
  'pkg/apiserver/authentication/token-signature.ts',
  'pkg/apiserver/server.ts',
  'pkg/apiserver/streams/forward-response.ts',
  'pkg/apiserver/streams/link-target.ts',
  'pkg/base/digest.ts',
  'pkg/base/crypto/parse-certificates.ts',
  'pkg/base/crypto/parse-keys.ts',
  'pkg/base/crypto/token-keys.ts',
  'pkg/base/signals.ts',
  'pkg/base/http/web-socket.ts',
  'pkg/client/kubeconfig.ts',
  'pkg/base/pki/certificates.ts',
  'pkg/base/pki/keys.ts',
];
